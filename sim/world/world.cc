// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/world.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/warning_outputs.h"
#include "sim/world/busy_time.h"
#include "sim/world/node_in_step.h"
#include "sim/world/signals.h"
#include "sim/world/situation.h"

namespace sim {
namespace {

// A node gives each warning only once in a life.
constexpr int kMostNodeWarnings = run_rules::kResources.count(2);

World* g_world = nullptr;

std::map<NodeId, Nanos>& BusyTimes() {
  static auto* const times = new std::map<NodeId, Nanos>();
  return *times;
}

}  // namespace

Nanos BusyTimeOf(NodeId node) { return BusyTimes()[node]; }

World::World(const Options& options)
    : options_(options),
      source_{.seed = options.seed, .record = options.record, .replay = options.replay},
      judge_(kJudge, Strategy(StrategyKind::kFifo, Choices(source_, "test-schedule")),
             Choices(source_, "test-random")) {
  SIM_CHECK(g_world == nullptr, "a process runs one world");
  g_world = this;
  trace_.SetVerbose(options.verbose);
  judge_.set_logging(options.verbose);
  EnterWorld();
}

World::~World() {
  LeaveWorld();
  g_world = nullptr;
}

World& World::Current() {
  SIM_CHECK(g_world != nullptr, "there is no world in this process");
  return *g_world;
}

World* World::CurrentOrNull() { return g_world; }

Choices& World::choices(const std::string& stream) {
  const auto it = choices_.find(stream);
  if (it != choices_.end()) return it->second;
  return choices_.emplace(stream, Choices(source_, stream)).first->second;
}

bool World::FaultHappens() {
  const bool is_left_out =
      options_.variation.left_out.contains(static_cast<int>(stats_["faults"]++));
  return !is_left_out && !IsQuiet();
}

void World::AddNodes(std::unique_ptr<Host> host, int count) {
  SIM_CHECK(host_ == nullptr, "nodes are added once");
  host_ = std::move(host);
  nodes_.resize(static_cast<size_t>(count));
}

void World::Run(std::function<void()> test) {
  if (options_.variation.branch_at < kNever) {
    At(options_.variation.branch_at,
       [branch = options_.variation.branch] { BranchChoices(branch); });
  }
  judge_.Boot(
      [this, test = std::move(test)](const BootImage&) {
        test();
        test_done_ = true;
      },
      {});
  while (true) {
    if (judge_.has_ready() && now_ >= judge_busy_until_) StepJudge();
    if (test_done_) return;
    if (events_.empty()) FailForSilence();
    TakeEvent();
  }
}

void World::TakeEvent() {
  CheckCpuLimit();
  const Event event = events_.top();
  events_.pop();
  now_ = std::max(now_, event.at);
  SetWorldTime(now_);
  if (now_ > options_.limit) FailForLength();
  if (now_ > options_.variation.limit || trace_.events() > options_.variation.most_events) {
    Fail(Verdict::kSkip, "the run exceeds its maximum length");
  }
  if (event.node == kAction) {
    const std::function<void()> action = std::exchange(actions_[event.action], nullptr);
    free_actions_.push_back(event.action);
    action();
  } else if (event.node == kJudge) {
    if (event.at != judge_step_at_) return;  // outdated: the next step is at another time
    judge_step_at_ = kNever;
    StepJudge();
  } else {
    Node& node = at(event.node);
    if (event.at != node.step_at) return;
    node.step_at = kNever;
    if (node.up && !node.paused) StepNode(event.node);
  }
}

void World::StepJudge() {
  const StepResult result = judge_.Step(now_, {});
  observers().Tell(&Observer::AfterStep, kJudge, result);
  for (const Output& output : result.outputs) {
    if (output.kind == Output::Kind::kLog)
      trace_.Line(output.at, kJudge, Topic::kTest, output.bytes);
  }
  // The nodes continue while a test computes for a long time.
  if (judge_.has_ready()) judge_busy_until_ = result.clock;
  if (result.next_timer == kNever || result.next_timer == judge_step_at_) return;
  judge_step_at_ = result.next_timer;
  events_.push({judge_step_at_, event_order_++, kJudge, 0});
}

void World::ScheduleStep(NodeId id, Nanos when) {
  Node& node = at(id);
  when = std::max({when, now(), node.busy_until});
  if (when >= node.step_at) return;
  node.step_at = when;
  events_.push({when, event_order_++, id, 0});
}

void World::StepNode(NodeId id) {
  Node& node = at(id);
  const NodeInStep in_step(id);
  observers().Tell(&Observer::BeforeStep, id, now_, node.inbox);
  StepResult result = host_->Step(id, now_, std::exchange(node.inbox, {}));
  observers().Tell(&Observer::AfterStep, id, result);
  if (result.clock - now_ >= kLongestStep) BusyTimes()[id] += result.clock - now_;
  node.busy_until = result.clock;
  for (Output& output : result.outputs) {
    if (output.kind <= Output::Kind::kEvent) {
      evidence_.traced_outputs.Begin(id, output, trace_.last_line() + 1);
      observers().Tell(&Observer::OnOutput, id, output);
    }
    const bool goes_on = HandleOutput(id, output);
    evidence_.traced_outputs.End(trace_.last_line());
    if (!goes_on) return;
  }
  observers().Tell(&Observer::AfterOutputs, id);
  if (result.next_timer != kNever) ScheduleStep(id, result.next_timer);
  if (!node.inbox.empty()) ScheduleStep(id, now_);
}

bool World::HandleOutput(NodeId id, Output& output) {
  CountAsSwitch();  // the outputs of one step may keep the judge busy for seconds
  Node& node = at(id);
  if (tap_) tap_(id, output);
  switch (output.kind) {
    case Output::Kind::kRace:
      evidence_.AddRace(trace_, id, output);
      return true;
    case Output::Kind::kMisuse:
      evidence_.AddMisuse(trace_, id, output);
      return true;
    case Output::Kind::kWindow:
      return true;
    case Output::Kind::kPersist:
      RecordPersist(id, output);
      break;
    case Output::Kind::kLog:
      for (int topic = 0; topic <= static_cast<int>(Topic::kInfo); ++topic) {
        if (TopicName(static_cast<Topic>(topic)) == output.method) {
          trace_.Line(output.at, id, static_cast<Topic>(topic), output.bytes);
        }
      }
      return true;
    case Output::Kind::kWarning:
      Warn(id, WarningInOutput(output));
      if (++node.warnings > kMostNodeWarnings) {
        Fail(run_rules::kResources,
             absl::StrFormat("n%d caused more than %d warnings", id, kMostNodeWarnings));
      }
      return true;
    case Output::Kind::kSend:
    case Output::Kind::kReply:
    case Output::Kind::kEvent:
      break;
  }
  const Output::Kind kind = output.kind;
  const int incarnation = node.incarnation;
  if (on_output_) on_output_(id, output);
  if (!node.up || node.incarnation != incarnation) return false;
  if (node.crash_countdown > 0 && kind == node.crash_kind && --node.crash_countdown == 0) {
    const std::function<void()> then = std::exchange(node.after_crash, {});
    faults::kCrashInStep.Reach();
    Crash(id);
    if (then) then();
    return false;
  }
  return true;
}

void World::RecordPersist(NodeId id, Output& output) {
  Node& node = at(id);
  trace_.Record(
      output.at, id, Topic::kDisk,
      {static_cast<int64_t>(output.bytes.size()), static_cast<int64_t>(output.extra.size())},
      output.bytes, [&] {
        std::string text = absl::StrCat("state ", output.bytes.size(), " bytes");
        if (output.has_extra) {
          absl::StrAppend(&text, ", snapshot ", output.extra.size(), " bytes");
        }
        return text;
      });
  node.disk.state = std::move(output.bytes);
  const bool is_new_snapshot =
      output.has_extra && trace_.verbose() && output.extra != node.disk.snapshot;
  if (is_new_snapshot) evidence_.AddTurn(output.at, id, "saved a snapshot");
  if (output.has_extra) node.disk.snapshot = std::move(output.extra);
  observers().Tell(&Observer::OnSave, id, is_new_snapshot);
}

Nanos World::now() const { return Machine::Current() == &judge_ ? judge_.clock() : now_; }

void World::At(Nanos when, std::function<void()> action) {
  size_t slot = actions_.size();
  if (free_actions_.empty()) {
    actions_.push_back(std::move(action));
  } else {
    slot = free_actions_.back();
    free_actions_.pop_back();
    actions_[slot] = std::move(action);
  }
  events_.push({std::max(when, now()), event_order_++, kAction, static_cast<uint32_t>(slot)});
}

void World::Boot(NodeId id, int servers, std::string config) {
  Node& node = at(id);
  SIM_CHECK(!node.up, "a node boots only when it is off");
  node.up = true;
  node.paused = false;
  ++node.incarnation;
  faults::kRestart.ReachIf(node.incarnation > 1);
  if (node.incarnation > 1) evidence_.AddTurn(now(), id, "restarted");
  trace_.Record(now(), id, Topic::kBoot,
                {node.incarnation, static_cast<int64_t>(node.disk.state.size()),
                 static_cast<int64_t>(node.disk.snapshot.size())},
                "", [&] {
                  return absl::StrFormat("boot %d from %d bytes of state and %d of snapshot",
                                         node.incarnation, node.disk.state.size(),
                                         node.disk.snapshot.size());
                });
  const BootImage image = {.node = id,
                           .servers = servers,
                           .life = node.incarnation,
                           .state = node.disk.state,
                           .snapshot = node.disk.snapshot,
                           .config = std::move(config)};
  observers().Tell(&Observer::OnBoot, image, now());
  host_->Boot(image);
  ScheduleStep(id, now());
}

void World::Crash(NodeId id) {
  Node& node = at(id);
  if (!node.up) return;
  trace_.Record(now(), id, Topic::kCrsh, {}, "", [] { return std::string("power cut"); });
  observers().Tell(&Observer::OnCrash, id);
  node = {.incarnation = node.incarnation, .disk = std::move(node.disk)};
  host_->PowerOff(id);
}

void World::CrashAfter(NodeId id, Output::Kind kind, int k, std::function<void()> then) {
  SIM_CHECK(k > 0, "a crash after the 0th output is World::Crash");
  Node& node = at(id);
  node.crash_kind = kind;
  node.crash_countdown = k;
  node.after_crash = std::move(then);
}

void World::Pause(NodeId id) {
  at(id).paused = true;
  faults::kPause.Reach();
  trace_.Record(now(), id, Topic::kTest, {0}, "", [] { return std::string("paused"); });
  observers().Tell(&Observer::OnPause, id, true);
}

void World::Resume(NodeId id) {
  at(id).paused = false;
  at(id).step_at = kNever;
  trace_.Record(now(), id, Topic::kTest, {1}, "", [] { return std::string("resumed"); });
  observers().Tell(&Observer::OnPause, id, false);
  ScheduleStep(id, now());
}

void World::Deliver(NodeId id, Input input) {
  Node& node = at(id);
  if (!node.up) return;
  node.inbox.push_back(std::move(input));
  if (!node.paused) ScheduleStep(id, now());
}

std::vector<FiberWait> World::Waits(NodeId node, Nanos at_least) {
  std::vector<FiberWait> waits = node == kJudge ? judge_.Waits() : host_->Waits(node);
  // A machine's clock stands still between its steps, but its fibers go on waiting.
  if (node != kJudge && NodeInStep::node() != node) {
    for (FiberWait& wait : waits) wait.waited += std::max<Nanos>(now() - at(node).busy_until, 0);
  }
  std::erase_if(waits, [at_least](const FiberWait& it) { return it.waited < at_least; });
  return waits;
}

void World::FailForLength() {
  Fail(run_rules::kLength,
       absl::StrFormat("the test has not ended after %.0f s of virtual time: each of its waits "
                       "ended, but together they took too long",
                       static_cast<double>(options_.limit) / 1e9),
       {.advice =
            "Do the servers repeat work needlessly, or does each operation wait for a timeout?"});
}

void World::FailForSilence() {
  Failure failure = FailureOf(run_rules::kNoDeadlock);
  failure.message =
      "deadlock: nothing can run and no timer is set on any node, but the test is still waiting";
  for (NodeId id = kJudge; id < node_count(); ++id) {
    if (id == kJudge || up(id)) std::ranges::move(Waits(id), std::back_inserter(failure.waits));
  }
  Fail(std::move(failure));
}

}  // namespace sim
