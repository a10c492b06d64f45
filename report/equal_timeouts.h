// Part of Raftlab, under the MIT License (see LICENSE).
//
// Notices machines whose timers expire together again and again. They have drawn the same random numbers,
// or none, so no election can break their tie.

#ifndef RAFTLAB_REPORT_EQUAL_TIMEOUTS_H_
#define RAFTLAB_REPORT_EQUAL_TIMEOUTS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "sim/border.h"
#include "sim/world/observer.h"

namespace sim {

class EqualTimeouts final : public Observer {
 public:
  void BeforeStep(NodeId /*node*/, Nanos now, std::span<const Input> inputs) override {
    timeout_at_ = inputs.empty() ? now : kNever;
  }
  void AfterStep(NodeId node, const StepResult& step) override;
  // Returns a sentence if the last timeouts of several machines were equal, shortly before `now`.
  std::optional<std::string> Describe(Nanos now) const;

 private:
  struct Timeout {
    Nanos at;
    uint64_t message;  // the hash of the first one that the machine sent
  };
  using Timeouts = std::deque<Timeout>;

  static bool AreEqual(const Timeouts& one, const Timeouts& other);

  Nanos timeout_at_ = kNever;  // of the current step, if it has no input
  std::map<NodeId, Timeouts> last_;
};

}  // namespace sim

#endif  // RAFTLAB_REPORT_EQUAL_TIMEOUTS_H_
