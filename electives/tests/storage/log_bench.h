// Part of Raftlab, under the MIT License (see LICENSE).
//
// One log on one machine, as a test sees it. The test calls the log, and ends its process. Each
// Open() starts a new process, and its result is checked against all earlier calls (log_watch.h).
//
// A test can record the moments of some calls, and then try a crash at each of them:
//
//   const auto moments = log.Record([&] { log.Append("a"); log.Flush(); });
//   log.ForEachPowerCut(moments, {}, [&] { log.Open(); });

#ifndef RAFTLAB_TESTS_STORAGE_LOG_BENCH_H_
#define RAFTLAB_TESTS_STORAGE_LOG_BENCH_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/world/host.h"
#include "sim/world/world.h"
#include "storage/program.h"
#include "tests/storage/diagnosis/sector_picture.h"
#include "tests/storage/log_watch.h"

namespace tests {

class LogBench {
 public:
  using Steps = std::function<void()>;
  using Moment = LogWatch;
  using Moments = std::vector<Moment>;

  // The folder is empty, and no process runs.
  explicit LogBench(sim::World& world);
  LogBench(const LogBench&) = delete;
  LogBench& operator=(const LogBench&) = delete;

  // --- Calls. ---

  // Returns false if the log refuses, and the rules allow this. REQUIRES: no process runs.
  bool Open(const storage::ErrorPlan& errors = {});
  // Like Open(), but wrong contents do not fail the run. REQUIRES: GoBackTo() comes next.
  enum class Opening : uint8_t { kRefused, kRight, kWrong };
  Opening TryOpen();
  void Append(std::string entry);
  // Appends new entries of this size.
  void AppendNew(int count, int64_t bytes);
  void SaveTermAndVote(int64_t term, int voted_for);
  void TruncateFrom(int64_t index);
  void SaveSnapshot(int64_t index, std::string snapshot);
  bool Flush();

  // The contents after all calls so far.
  const storage::Contents& contents() const { return watch_.model().newest(); }
  // Returns bytes that differ from all earlier ones. REQUIRES: at least 8.
  std::string NewBytes(int64_t bytes);
  // The test's random number in [low, high].
  int64_t Between(int64_t low, int64_t high);
  sim::Choices& chance() { return chance_; }

  // --- Crashes. ---

  // Only synced data survives.
  void CutPower() { PowerOff(WorstOutcome(watch_.disk().Doubts())); }
  void CutPower(const SimulatedDisk::Outcome& outcome);
  // The cache stays, with its unsynced changes.
  void KillProcess();
  void Spoil(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage);

  // --- Moments. ---

  const Moment& now() const { return watch_; }
  // Runs the steps. Returns the moments after each of their calls and operations. If one call has
  // very many operations, the seed chooses among all of them (sample.h).
  Moments Record(const Steps& steps);
  // Continues from the moment. REQUIRES: if a process ran then, a crash comes next.
  void GoBackTo(const Moment& moment);
  // The moment with the most unsynced changes.
  static const Moment& Riskiest(const Moments& moments);
  // Goes back to a random moment, and cuts the power with a random outcome.
  void CutPowerAtRandom(const Moments& moments);

  struct Effort {
    size_t outcomes = 48;  // of one moment; with more, the seed chooses
    size_t cuts = 150;     // of all moments; the same
  };
  // Cuts the power at each moment with each outcome, and then runs the steps. It leaves out a cut
  // that leaves the same files as an earlier cut, with the same promises.
  void ForEachPowerCut(const Moments& moments, const Effort& effort, const Steps& then);
  // Kills the process at each moment, and then runs the steps.
  void ForEachKill(const Moments& moments, const Steps& then);

  // The numbers of at most `most` operations of the last process, for an ErrorPlan.
  std::vector<size_t> SomeOperations(size_t most) { return DrawSample(weights_, most, chance_); }

  // --- Checks. ---

  // The log recovers, and a new entry survives a power cut. REQUIRES: no process runs.
  void CheckRecovery();
  // Begins again with an empty folder, and lets the log grow until it cannot afford to write everything
  // at each Flush(). Such a log would avoid the subject of a test, so nearly all tests end with this.
  // The long log meets the same kinds of calls and faults as the test's own log has met.
  void CheckCost();

 private:
  void StartProcess(const storage::ErrorPlan& errors);
  storage::LogAnswer Call(const storage::LogCall& call);
  // The first half of Call(): the watch has not judged the answer yet.
  storage::LogAnswer AwaitAnswer(const storage::LogCall& call);
  // Shows the watch the operations of one call.
  void Apply(const std::vector<storage::Operation>& operations);
  std::vector<int64_t> Weigh(const std::vector<storage::Operation>& operations);
  void Stop();
  void PowerOff(const SimulatedDisk::Outcome& outcome);
  void NoteMoment(int64_t weight);
  void GrowLog();
  void ShowPower(bool is_on);

  sim::World& world_;
  sim::Choices& chance_;
  sim::Host* host_ = nullptr;  // the world owns it
  SectorPicture picture_;
  LogWatch watch_;
  bool is_running_ = false;
  int starts_ = 0;
  int64_t texts_made_ = 0;
  sim::Nanos clock_ = 0;  // of the machine
  Moments* moments_ = nullptr;
  std::vector<int64_t> weights_;             // of the operations of the last process
  std::map<std::string, int64_t> unsynced_;  // the bytes that it has written, by file
  // For CheckCost().
  std::set<storage::LogCall::Kind> called_;
  bool has_torn_ = false;
  bool has_spoiled_ = false;
  bool wants_doubts_ = false;  // only moments with unsynced changes are recorded
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_LOG_BENCH_H_
