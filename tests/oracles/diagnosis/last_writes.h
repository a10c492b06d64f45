// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the last writes of one server that bear on a failure. They are facts, and need not be wrong.
// No report uses this class, which stays for programs written against 0.20.0. See sim/world/last_steps.h.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LAST_WRITES_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LAST_WRITES_H_

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/world/write_evidence.h"
#include "tests/oracles/diagnosis/binding.h"

namespace tests::diagnosis::writes {

struct ShownWrite {
  const Write* write = nullptr;
  std::string what;
};

class LastWrites {
 public:
  // REQUIRES: all arguments outlive this object.
  LastWrites(NodeId node, std::span<const Write> writes, const Binding& bound);

  // Since the server last started, latest first.
  const std::vector<const Write*>& latest() const { return latest_; }

  std::optional<ShownWrite> Of(Variable variable) const;
  // A matchIndex of the current term that is ahead of all successes of its follower.
  std::optional<ShownWrite> OfUnbackedMatch(std::span<const Event> events) const;
  // A nextIndex or a commit index that would lead correct code to this position in the log's container.
  std::optional<ShownWrite> OfIndexLeadingTo(int64_t position) const;

 private:
  using Choice = absl::FunctionRef<bool(const Write&, const sim::variables::Detail&)>;

  // The latest change that `wants` accepts, among those that no later change has overwritten.
  std::optional<ShownWrite> Find(Choice wants) const;
  std::optional<int64_t> NumberAt(Path path) const;

  const std::vector<const Write*> latest_;
  const Binding& bound_;
};

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LAST_WRITES_H_
