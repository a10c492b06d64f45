// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge of one log. It keeps the log's disk, sees each call and each operation, and checks the
// rules. A copy of this object is a moment of the run, to which a test can go back.

#ifndef RAFTLAB_TESTS_STORAGE_LOG_WATCH_H_
#define RAFTLAB_TESTS_STORAGE_LOG_WATCH_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/failure.h"
#include "sim/world/host.h"
#include "sim/world/world.h"
#include "storage/program.h"
#include "tests/storage/diagnosis/sector_picture.h"
#include "tests/storage/evidence.h"
#include "tests/storage/log_model.h"
#include "tests/storage/sample.h"
#include "tests/storage/simulated_disk.h"
#include "tests/storage/situations/log_situations.h"

namespace tests {

using NextReceipt = std::function<storage::Receipt(const storage::Operation&)>;

// Calls the log of a machine, and steps the machine until the answer comes. `step` has the clock of
// the machine, and receives its other outputs. If there is a `disk`, the machine asks it for the
// result of each operation. REQUIRES: called outside of fibers.
storage::LogAnswer CallLog(sim::Host& host, sim::NodeId node, storage::LogCall call,
                           sim::StepResult* step, const NextReceipt& disk = {});

class LogWatch {
 public:
  // The disk is empty. The picture outlives all copies.
  LogWatch(sim::World& world, sim::NodeId node, SectorPicture* picture)
      : world_(&world), node_(node), picture_(picture), evidence_{.node = node} {}

  // A process starts. Returns its sim::BootImage::state, which tells nothing of the errors.
  std::string Start(const storage::ErrorPlan& errors);
  void Began(const storage::LogCall& call);
  void Did(const storage::Operation& operation);
  void Returned(const storage::LogAnswer& answer);

  // These end the process, also in the middle of a call.
  void CutPower(const SimulatedDisk::Outcome& outcome);
  void KillProcess();
  // The sectors whose damage differs from a torn write: they were synced, and then an entry was
  // appended and flushed.
  std::vector<SimulatedDisk::Sector> OldSectors() const;
  // At most this many of them (sample.h).
  std::vector<SimulatedDisk::Sector> SomeOldSectors(size_t most, sim::Choices& chance) const;
  // REQUIRES: the power is off.
  void Spoil(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage, uint64_t random);

  // Prints the last lines before this moment again.
  void Retell() const;
  // Fails the run, and shows the sectors. `step` is the guess, if any.
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {}, std::string step = "") const;

  const SimulatedDisk& disk() const { return disk_; }
  const LogModel& model() const { return model_; }
  // Since the start of the process.
  int64_t operations() const { return life_.operations; }
  int64_t syncs() const { return life_.syncs; }
  const storage::ErrorPlan& errors() const { return life_.errors; }
  // The weight of this moment in a sample.
  int64_t weight() const { return weight_; }
  void set_weight(int64_t weight) { weight_ = weight; }

 private:
  // The facts about one process.
  struct Life {
    storage::ErrorPlan errors;
    int64_t operations = 0;
    int64_t syncs = 0;
    std::string error;                           // the first operation that failed
    std::optional<storage::LogCall::Kind> call;  // it has not returned
    std::string last_operation;                  // of that call, if it could harm durable data
    int64_t written = 0;                         // bytes, after Open()
    int64_t allowed = 0;
    int64_t written_at_flush = 0;  // both numbers at the last successful Flush()
    int64_t allowed_at_flush = 0;
    int64_t synced = 0;         // the disk's operations until the last successful Open() or Flush()
    bool has_appended = false;  // since then
  };

  void Opened(const storage::LogAnswer& answer);
  void Flushed(const storage::LogAnswer& answer);
  void CountCheapFlush();
  void Allow(const std::string& bytes);
  void NoteCrash();
  // Adds an event to the run. `bytes` and `value` go into its hash.
  void Tell(sim::Topic topic, int64_t value, std::string_view bytes,
            absl::FunctionRef<std::string()> text);

  sim::World* world_;
  sim::NodeId node_;
  SectorPicture* picture_;
  SimulatedDisk disk_;
  LogModel model_;
  Life life_;
  Evidence evidence_;
  LogSituations situations_;
  std::vector<int64_t> call_ends_;  // the disk's operations after each call that had any
  int64_t weight_ = kWeightOfCall;
  int64_t old_before_ = 0;                                     // see OldSectors()
  std::deque<std::pair<sim::Topic, std::string>> last_lines_;  // only in a run with a log
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_LOG_WATCH_H_
