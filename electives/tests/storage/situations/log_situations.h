// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab S in the calls of one log, and in the events of its disk.

#ifndef RAFTLAB_TESTS_STORAGE_SITUATIONS_LOG_SITUATIONS_H_
#define RAFTLAB_TESTS_STORAGE_SITUATIONS_LOG_SITUATIONS_H_

#include <optional>
#include <set>
#include <vector>

#include "sim/border.h"
#include "storage/program.h"
#include "tests/storage/log_model.h"
#include "tests/storage/simulated_disk.h"

namespace tests {

class LogSituations {
 public:
  void Started(const SimulatedDisk& disk);
  // REQUIRES: the model does not have the call yet.
  void Began(const storage::LogCall& call, const LogModel& model, const SimulatedDisk& disk);
  void Did(const storage::Operation& operation, bool fails, const storage::ErrorPlan& errors);
  void Returned(storage::LogCall::Kind function, bool is_ok);
  // There were unflushed changes, and the model has gone back to the result of Open().
  void Recovered(const LogModel& model);

  void PowerFailed(const SimulatedDisk::Loss& loss, const SimulatedDisk::Outcome& outcome,
                   const SimulatedDisk& disk);
  void Killed(const SimulatedDisk& disk);
  void Spoiled(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage);

 private:
  void BeganChange(const storage::LogCall& call, const LogModel& model);

  std::optional<storage::LogCall::Kind> call_;  // it has not returned
  std::vector<storage::LogCall::Kind> unflushed_;
  int calls_ = 0;  // since the start
  bool has_opened_ = false;
  bool has_snapshot_ = false;
  bool has_failed_sync_ = false;  // since the start
  bool has_failed_flush_ = false;
  bool has_refused_ = false;
  bool is_damaged_ = false;
  // About the last crash.
  bool was_kill_ = false;
  bool was_loss_ = false;
  bool was_torn_ = false;
};

// The same for the Raft servers of a run.
class RaftLogSituations {
 public:
  void PowerFailedInSave(sim::Nanos now);
  static void Opened(bool is_ok, bool has_unconfirmed_save);

 private:
  std::optional<sim::Nanos> last_cut_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_SITUATIONS_LOG_SITUATIONS_H_
