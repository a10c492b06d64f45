// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the field in which a restart has lost something that other servers count on.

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

  const Binding& bound_;
  std::map<Path, const Write*> last_writes_;
  const Event* boot_ = nullptr;
  int64_t shown_term_ = 0;
  std::map<int64_t, NodeId> shown_votes_;  // by term
};

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_LOST_STATE_H_
