// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/log_bench.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "report/viewer/recording.h"
#include "sim/check.h"
#include "sim/fiber.h"
#include "sim/scheduler.h"
#include "sim/sim.h"
#include "sim/warning_outputs.h"
#include "sim/world/node_in_step.h"
#include "storage/operation.h"
#include "tests/harness/host.h"
#include "tests/storage/sample.h"

namespace tests {
namespace {

using storage::LogAnswer;
using storage::LogCall;

constexpr sim::NodeId kLogNode = 0;
// These limits keep a run short. Beyond them, the seed chooses.
constexpr size_t kMostMomentsOfCall = 40;
constexpr size_t kMostKills = 60;

// Each try copies the disk, so large files get fewer tries.
size_t Affordable(size_t tries, const SimulatedDisk& disk) {
  constexpr size_t kCheapBytes = 128 << 10;
  constexpr size_t kFewestTries = 16;
  const size_t share = tries * kCheapBytes / std::max<size_t>(disk.TotalLength(), kCheapBytes);
  return std::max(share, std::min(tries, kFewestTries));
}

int64_t WeightOf(const LogWatch* moment) { return moment->weight(); }

// Of several moments with the same disk and the same promises, the first allows the fewest results.
std::vector<const LogWatch*> DifferentMoments(const LogBench::Moments& moments) {
  std::vector<const LogWatch*> different;
  for (const LogWatch& moment : moments) {
    const LogWatch* const last = different.empty() ? nullptr : different.back();
    if (last == nullptr || last->disk().operations() != moment.disk().operations() ||
        last->model().promised_changes() != moment.model().promised_changes()) {
      different.push_back(&moment);
    }
  }
  return different;
}

// Shows the log's own lines and warnings.
void PassOn(sim::World& world, const sim::Output& output) {
  if (output.kind == sim::Output::Kind::kWarning)
    world.Warn(kLogNode, sim::WarningInOutput(output));
  if (output.kind != sim::Output::Kind::kLog) return;
  for (int number = 0; number <= static_cast<int>(sim::Topic::kInfo); ++number) {
    const auto topic = static_cast<sim::Topic>(number);
    if (sim::TopicName(topic) != output.method) continue;
    world.trace().Line(world.now(), kLogNode, topic, output.bytes);
  }
}

}  // namespace

// The bench starts and stops the machine itself, because the world knows only power cuts.
LogBench::LogBench(sim::World& world)
    : world_(world),
      chance_(world.choices("test")),
      picture_(world, kLogNode, /*has_boxes=*/true),
      watch_(world, kLogNode, &picture_) {
  std::unique_ptr<sim::Host> host = MakeHost(world);
  host_ = host.get();
  world.AddNodes(std::move(host), 1);
  world.stats()["servers"] = 1;
  if (world.recording() != nullptr) world.recording()->Add("group", "", kLogNode, 1);
}

// ---- Calls. ----

void LogBench::StartProcess(const storage::ErrorPlan& errors) {
  SIM_CHECK(!is_running_, "Open() needs a new process");
  is_running_ = true;
  sim::SleepFor(absl::Milliseconds(1));
  world_.trace().Record(world_.now(), kLogNode, sim::Topic::kBoot, {++starts_}, "",
                        [] { return std::string("a new process starts"); });
  ShowPower(true);
  weights_.clear();
  unsynced_.clear();
  host_->Boot({.node = kLogNode, .servers = 1, .life = starts_, .state = watch_.Start(errors)});
}

bool LogBench::Open(const storage::ErrorPlan& errors) {
  StartProcess(errors);
  return Call({.kind = LogCall::Kind::kOpen}).is_ok;
}

LogBench::Opening LogBench::TryOpen() {
  StartProcess({});
  const LogAnswer answer = AwaitAnswer({.kind = LogCall::Kind::kOpen});
  if (!answer.is_ok) return Opening::kRefused;
  LogModel model = watch_.model();
  return model.GoBackTo(answer.contents) ? Opening::kRight : Opening::kWrong;
}

void LogBench::Append(std::string entry) {
  Call({.kind = LogCall::Kind::kAppend, .bytes = std::move(entry)});
}

void LogBench::AppendNew(int count, int64_t bytes) {
  for (int i = 0; i < count; ++i) Append(NewBytes(bytes));
}

void LogBench::SaveTermAndVote(int64_t term, int voted_for) {
  Call({.kind = LogCall::Kind::kSaveTermAndVote, .number = term, .voted_for = voted_for});
}

void LogBench::TruncateFrom(int64_t index) {
  SIM_CHECK(index > contents().snapshot_index && index <= contents().last_index(),
            "TruncateFrom() needs the index of an entry");
  Call({.kind = LogCall::Kind::kTruncateFrom, .number = index});
}

void LogBench::SaveSnapshot(int64_t index, std::string snapshot) {
  SIM_CHECK(index > contents().snapshot_index, "a snapshot must be newer than the last one");
  Call({.kind = LogCall::Kind::kSaveSnapshot, .number = index, .bytes = std::move(snapshot)});
}

bool LogBench::Flush() { return Call({.kind = LogCall::Kind::kFlush}).is_ok; }

LogAnswer LogBench::Call(const LogCall& call) {
  LogAnswer answer = AwaitAnswer(call);
  watch_.Returned(answer);
  NoteMoment(kWeightOfCall);
  return answer;
}

LogAnswer LogBench::AwaitAnswer(const LogCall& call) {
  SIM_CHECK(is_running_, "a call needs a process");
  watch_.Began(call);
  called_.insert(call.kind);
  int64_t number = watch_.operations();
  const auto disk = [&](const storage::Operation& operation) {
    return watch_.errors().ReceiptFor(number++, operation);
  };
  std::optional<LogAnswer> answer;
  sim::WaitQueue answered;
  world_.At(std::max(clock_, sim::DeadlineAfter(world_.now(), absl::Milliseconds(1))), [&] {
    const sim::NodeInStep in_step(kLogNode);
    sim::StepResult step{.clock = world_.now()};
    answer = CallLog(*host_, kLogNode, call, &step, disk);
    clock_ = step.clock;
    for (const sim::Output& output : step.outputs) PassOn(world_, output);
    answered.WakeAll();
  });
  while (!answer.has_value()) answered.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
  Apply(answer->operations);
  return *std::move(answer);
}

void LogBench::Apply(const std::vector<storage::Operation>& operations) {
  const std::vector<int64_t> weights = Weigh(operations);
  weights_.insert(weights_.end(), weights.begin(), weights.end());
  std::vector<size_t> noted;
  if (moments_ != nullptr) noted = DrawSample(weights, kMostMomentsOfCall, chance_);
  for (size_t i = 0; i < operations.size(); ++i) {
    sim::CountAsSwitch();
    watch_.Did(operations[i]);
    if (std::ranges::binary_search(noted, i)) NoteMoment(weights[i]);
  }
}

// An operation counts by the bytes that it writes, syncs or destroys. The rule storage.few-bytes limits
// these, but nothing limits the number of operations.
std::vector<int64_t> LogBench::Weigh(const std::vector<storage::Operation>& operations) {
  using enum storage::Operation::Kind;
  std::set<std::string> destroyed;
  const auto destroy = [&](const std::string& name, int64_t from) -> int64_t {
    const int64_t bytes = watch_.disk().LengthOf(name) - from;
    return bytes > 0 && destroyed.insert(name).second ? bytes : 0;
  };
  std::vector<int64_t> weights;
  for (const storage::Operation& it : operations) {
    int64_t bytes = 0;
    if (it.kind == kWrite) unsynced_[it.name] += bytes = std::ssize(it.bytes);
    if (it.kind == kSync) bytes = std::exchange(unsynced_[it.name], 0);
    if (it.kind == kCreate || it.kind == kRemove) bytes = destroy(it.name, 0);
    if (it.kind == kTruncate) bytes = destroy(it.name, it.offset);
    if (it.kind == kRename) bytes = destroy(it.bytes, 0);
    weights.push_back(1 + bytes * storage::kSectorBytes);
  }
  const int64_t sum = std::accumulate(weights.begin(), weights.end(), int64_t{0});
  for (int64_t& weight : weights) weight = weight * kWeightOfCall / sum;
  return weights;
}

std::string LogBench::NewBytes(int64_t bytes) {
  std::string text = absl::StrCat(++texts_made_, ":");
  uint64_t letters = chance_.Choose(1 << 30, "letters");
  while (std::ssize(text) < bytes) {
    letters = sim::Mix(letters, 1);
    text += static_cast<char>('a' + letters % 26);
  }
  return text;
}

int64_t LogBench::Between(int64_t low, int64_t high) {
  return low + static_cast<int64_t>(chance_.Choose(high - low + 1, "between"));
}

// ---- Crashes. ----

void LogBench::Stop() {
  if (std::exchange(is_running_, false)) host_->PowerOff(kLogNode);
}

void LogBench::ShowPower(bool is_on) {
  if (viewer::Recording* const recording = world_.recording()) {
    recording->Changed(kLogNode, viewer::Change::kPower, is_on ? "starts" : "crashes", is_on);
  }
}

void LogBench::CutPower(const SimulatedDisk::Outcome& outcome) {
  has_torn_ = true;
  PowerOff(outcome);
}

void LogBench::PowerOff(const SimulatedDisk::Outcome& outcome) {
  Stop();
  watch_.CutPower(outcome);
  ShowPower(false);
}

void LogBench::KillProcess() {
  Stop();
  watch_.KillProcess();
  ShowPower(false);
}

void LogBench::Spoil(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage) {
  has_spoiled_ = true;
  watch_.Spoil(sector, damage, chance_.Choose(1 << 30, "damage"));
}

// ---- Moments. ----

void LogBench::NoteMoment(int64_t weight) {
  if (moments_ == nullptr || (wants_doubts_ && watch_.disk().Doubts().empty())) return;
  moments_->emplace_back(watch_).set_weight(weight);
}

LogBench::Moments LogBench::Record(const Steps& steps) {
  Moments moments;
  moments_ = &moments;
  steps();
  moments_ = nullptr;
  return moments;
}

void LogBench::GoBackTo(const Moment& moment) {
  Stop();
  sim::SleepFor(absl::Milliseconds(1));
  world_.trace().Line(world_.now(), sim::kJudge, sim::Topic::kTest,
                      "back to an earlier moment, which came after these lines:");
  watch_ = moment;
  watch_.Retell();
}

const LogBench::Moment& LogBench::Riskiest(const Moments& moments) {
  // A second change of an unsynced sector adds no doubt, but an option.
  return *std::ranges::max_element(moments, {}, [](const Moment& moment) {
    const std::vector<SimulatedDisk::Doubt> doubts = moment.disk().Doubts();
    int options = 0;
    for (const SimulatedDisk::Doubt& doubt : doubts) options += doubt.options;
    return std::pair(doubts.size(), options);
  });
}

void LogBench::CutPowerAtRandom(const Moments& moments) {
  // Half of the cuts come when they can do most harm.
  GoBackTo(chance_.Chance(1, 2, "riskiest") ? Riskiest(moments)
                                            : moments[chance_.Choose(moments.size(), "moment")]);
  CutPower(RandomOutcome(watch_.disk().Doubts(), chance_));
}

void LogBench::ForEachPowerCut(const Moments& moments, const Effort& effort, const Steps& then) {
  std::vector<const Moment*> different = DifferentMoments(moments);
  if (different.empty()) return;
  const size_t most_cuts = Affordable(effort.cuts, different.back()->disk());
  ThinOut(&different, most_cuts, chance_, WeightOf);
  std::vector<std::pair<const Moment*, SimulatedDisk::Outcome>> cuts;
  std::set<std::pair<uint64_t, size_t>> results;
  for (const Moment* const moment : different) {
    const size_t most_outcomes = Affordable(effort.outcomes, moment->disk());
    for (auto& outcome : OutcomesOf(moment->disk().Doubts(), most_outcomes, chance_)) {
      sim::CountAsSwitch();
      SimulatedDisk left = moment->disk();
      left.CutPower(outcome);
      if (!results.emplace(left.Hash(), moment->model().promised_changes()).second) continue;
      cuts.emplace_back(moment, std::move(outcome));
    }
  }
  ThinOut(&cuts, most_cuts, chance_, [](const auto& cut) { return WeightOf(cut.first); });
  for (const auto& [moment, outcome] : cuts) {
    GoBackTo(*moment);
    CutPower(outcome);
    then();
  }
}

void LogBench::ForEachKill(const Moments& moments, const Steps& then) {
  std::vector<const Moment*> different = DifferentMoments(moments);
  ThinOut(&different, kMostKills, chance_, WeightOf);
  for (const Moment* const moment : different) {
    GoBackTo(*moment);
    KillProcess();
    then();
  }
}

// ---- Checks. ----

void LogBench::CheckRecovery() {
  Open();
  const std::vector<std::string>& entries = contents().entries;
  AppendNew(1, std::clamp<int64_t>(entries.empty() ? 0 : std::ssize(entries.back()), 8, 400));
  Flush();
  CutPower();
  Open();
}

void LogBench::GrowLog() {
  const auto comes = [this](LogCall::Kind kind) {
    return called_.contains(kind) && chance_.Chance(1, 2, "other-call");
  };
  for (int64_t left = Between(1, 3); left > 0; --left) AppendNew(1, Between(8, 400));
  if (comes(LogCall::Kind::kSaveTermAndVote)) {
    SaveTermAndVote(contents().term + 1, static_cast<int>(Between(-1, 4)));
  }
  if (comes(LogCall::Kind::kTruncateFrom)) {
    TruncateFrom(contents().last_index());
    AppendNew(1, Between(8, 400));
  }
  Flush();
}

void LogBench::CheckCost() {
  Stop();
  sim::Log(sim::Topic::kTest, "begin again with an empty folder, and let the log grow");
  watch_ = LogWatch(world_, kLogNode, &picture_);
  Open();
  // Now and then, the budget allows a log to write everything. So the log must not know which
  // rounds count.
  constexpr int64_t kShortLog = 25;  // entries
  Moments moments;
  wants_doubts_ = true;
  for (const int64_t entries = Between(65, 80); contents().last_index() < entries;) {
    const bool counts = has_torn_ && contents().last_index() > kShortLog;
    moments_ = counts && chance_.Chance(1, 6, "counts") ? &moments : nullptr;
    GrowLog();
  }
  moments_ = nullptr;
  wants_doubts_ = false;
  CutPower();
  const std::optional<Moment> grown = has_spoiled_ ? std::optional(watch_) : std::nullopt;
  Open();
  ForEachPowerCut(moments, {.outcomes = 5, .cuts = 6}, [this] { Open(); });
  if (!grown.has_value()) return;
  for (const SimulatedDisk::Sector& sector : grown->SomeOldSectors(4, chance_)) {
    GoBackTo(*grown);
    Spoil(sector, static_cast<SimulatedDisk::Damage>(Between(0, 2)));
    Open();
  }
}

}  // namespace tests
