// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares the persistent fields of one server before a crash and after the restart.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LOST_STATE_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LOST_STATE_H_

#include <map>
#include <optional>
#include <string>

#include "tests/oracles/diagnosis/real_state.h"
#include "tests/oracles/diagnosis/wrong_write.h"

namespace tests::diagnosis::writes {

// An entry that others count on, and that the restored log lacks.
struct LostEntry {
  int64_t index = 0;
  const Item* before = nullptr;
  const Item* after = nullptr;   // may be null
  const Write* write = nullptr;  // that stored it; may be null
};

class RestartWatch {
 public:
  explicit RestartWatch(const Binding& bound) : bound_(bound) {}

  void OnEvent(const Event& event);
  void OnStep(const Step& step);
  // Returns nothing if the server has lost only what it had not yet promised. The caller examines the log.
  // REQUIRES: OnStep has not yet seen `boot`.
  std::optional<WrongWrite> FindLoss(const Step& boot, const Fields& after,
                                     const std::optional<LostEntry>& entry,
                                     bool has_wrong_base_term);

 private:
  const Write* LastWrite(Path path) const;
  bool Has(Path path, int64_t value) const;
  bool HasLostBase(const Fields& after) const;
  Path BrokenPromise(const Fields& after) const;
  std::string FateOf(const Write* write) const;
  std::string FateOf(const LostEntry& entry) const;

  const Binding& bound_;
  std::map<Path, const Write*> last_writes_;
  const Event* boot_ = nullptr;
  int64_t shown_term_ = 0;
  std::map<int64_t, NodeId> shown_votes_;  // by term
  // Steps are known by their lines.
  int64_t last_step_ = -1;
  int64_t boot_step_ = -1;
  int64_t step_before_save_ = -1;
};

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LOST_STATE_H_
