// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's side of a run: the clock, the event queue, the nodes and their disks, and the test's
// own fibers. One run is one world, one process, one thread.
//
//   World world({.seed = 17});
//   world.AddNodes(std::make_unique<LocalHost>(...), 3);
//   world.Run([&] { world.Boot(0); sim::SleepFor(absl::Seconds(1)); world.Crash(0); });
//
// Run() is a loop: let the test's fibers run until they all wait, take the earliest event, execute
// it. Only an event moves the clock.

#ifndef RAFTLAB_SIM_WORLD_WORLD_H_
#define RAFTLAB_SIM_WORLD_WORLD_H_

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <queue>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/border.h"
#include "sim/choices.h"
#include "sim/machine.h"
#include "sim/rules.h"
#include "sim/world/evidence.h"
#include "sim/world/host.h"
#include "sim/world/observer.h"
#include "sim/world/trace.h"
#include "sim/world/traced_outputs.h"

namespace viewer {
class Recording;
}

namespace sim {

// The data that a node's persister has written. Nothing else survives a crash.
struct Disk {
  std::string state;
  std::string snapshot;
};

class World {
 public:
  // A change of a run, to find out what its failure needs.
  struct Variation {
    std::set<int> left_out;     // these faults do not happen, by their numbers from 0 on
    Nanos branch_at = kNever;   // all later random choices are new
    uint64_t branch = 0;        // each number gives other choices
    Nanos quiet_from = kNever;  // between these moments, no fault happens and no message leaves
    Nanos quiet_until = 0;
    bool only_symptoms = false;  // no rule about messages ends the run
    Nanos limit = kNever;        // a longer run is skipped
    uint64_t most_events = std::numeric_limits<uint64_t>::max();  // the same
    std::string stop_at = {};  // if set, no rule of conduct but this one ends the run (excuses.h)
    bool is_strict = false;    // no rule is excused
    // If set, a sweep plays only one scenario, with these deviations (tests/cluster/deviations.h).
    std::string deviations = {};
  };
  struct Options {
    uint64_t seed = 1;
    StrategyKind strategy = StrategyKind::kRandom;
    bool verbose = false;    // make log lines
    Tape* record = nullptr;  // write every choice here
    Tape* replay = nullptr;  // read choices from here
    Nanos limit = run_rules::kLength.count() *
                  1'000'000'000;  // virtual time; a longer run fails for liveness
    Variation variation = {};
    bool finds_races = false;
  };
  // Receives each output of each node, in order. Persisted data is already on the disk by then,
  // and no longer in the output.
  using OutputHandler = std::function<void(NodeId, Output&)>;

  explicit World(const Options& options);
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Returns the world of this process. REQUIRES: there is one.
  static World& Current();
  // Returns the world of this process, or null.
  static World* CurrentOrNull();

  const Options& options() const { return options_; }
  // Options for the machines of this world.
  HostOptions host_options() const {
    return {ResolveStrategy(options_.strategy, options_.seed), source_, options_.verbose,
            options_.finds_races};
  }
  Trace& trace() { return trace_; }
  Observers& observers() { return trace_.observers(); }
  Evidence& evidence() { return evidence_; }
  // Empty in a run without a log.
  const TracedOutputs& traced_outputs() const { return evidence_.traced_outputs; }
  // One for each mistake, and the line of the trace that tells it.
  const std::vector<Race>& races() const { return evidence_.races; }
  const std::vector<int64_t>& lines_of_races() const { return evidence_.lines_of_races; }
  // The first grave mistake of C++, or else the first one (races/misuse.h). Empty if there is none.
  const Output& misuse() const { return evidence_.misuse; }
  // Further deviations that this run allows, for a search.
  std::vector<std::string>& next_deviations() { return next_deviations_; }
  // Random choices for the judge's side. Each name is a stream of its own.
  Choices& choices(const std::string& stream);
  // Figures for the run's one-line summary and for reports.
  std::map<std::string, int64_t>& stats() { return stats_; }
  // Facts about the whole run for the reader of a failure, one sentence each.
  std::vector<std::string>& notes() { return evidence_.notes; }
  // Adds a table of servers to the report of a failure, until the owner removes it.
  void AddStates(const void* owner, std::function<std::vector<std::string>()> states) {
    evidence_.AddStates(owner, std::move(states));
  }
  void RemoveStates(const void* owner) { evidence_.RemoveStates(owner); }
  std::vector<std::string> DescribeStates() const { return evidence_.DescribeStates(); }
  // For the facts that a test adds to the picture (viewer/facts.h). Null if the run is not recorded, or if
  // its recording is full. The world only keeps this pointer, and the function below.
  viewer::Recording* recording() const { return recording_; }
  void SetRecording(viewer::Recording* recording) { recording_ = recording; }
  // Sets the function that adds the last rows to the recording when the run has ended.
  void SetLastRows(std::function<void(viewer::Recording&)> add) { add_last_rows_ = std::move(add); }
  void AddLastRows(viewer::Recording& recording) const {
    if (add_last_rows_) add_last_rows_(recording);
  }
  // REQUIRES: called before each fault. False if the variation leaves it out.
  bool FaultHappens();
  // True if the variation lets no message leave now.
  bool IsQuiet() const {
    return options_.variation.quiet_from <= now_ && now_ <= options_.variation.quiet_until;
  }
  // Keeps a warning for the report. Repeated sentences are kept once.
  void Warn(NodeId node, const std::string& sentence) {
    evidence_.AddWarning(trace_, now(), node, sentence);
  }
  void Warn(NodeId node, const Warning& warning) {
    evidence_.AddWarning(trace_, now(), node, warning);
  }
  void Remark(const std::string& sentence) { evidence_.AddRemark(trace_, now(), sentence); }
  void Remark(const Warning& remark) { evidence_.AddRemark(trace_, now(), remark); }

  // Adds nodes 0 to `count`-1, which live on `host`. All nodes are off.
  void AddNodes(std::unique_ptr<Host> host, int count);
  void SetOutputHandler(OutputHandler handler) { on_output_ = std::move(handler); }
  // Also gets the outputs of the kind kWindow, and gets each output first.
  void SetOutputTap(OutputHandler tap) { tap_ = std::move(tap); }

  // Runs `test` as the judge's first fiber until it returns. Then all nodes stop at once.
  void Run(std::function<void()> test);

  // Returns virtual time. Call this from the judge's fibers or from actions.
  Nanos now() const;
  // Runs `action` at `when`, or now if that is past. It runs outside of fibers and must not wait.
  void At(Nanos when, std::function<void()> action);

  // --- Nodes. Call these from the judge's fibers or from actions. ---

  int node_count() const { return static_cast<int>(nodes_.size()); }
  bool up(NodeId node) const { return at(node).up; }
  // Returns the number of boots. Everything that belongs to an earlier boot is dead.
  int incarnation(NodeId node) const { return at(node).incarnation; }
  Disk& disk(NodeId node) { return at(node).disk; }

  // Boots the node from its disk. REQUIRES: the node is off.
  void Boot(NodeId node, int servers, std::string config);
  // Cuts the node's power now. Does nothing to a node that is off.
  void Crash(NodeId node);
  // Cuts the power right after the node's k-th output of this kind from now on (kSend or kPersist).
  // Later outputs of the same step are lost. `then` is called after the crash.
  void CrashAfter(NodeId node, Output::Kind kind, int k, std::function<void()> then = {});
  // Stops the node. Its timers and inputs wait for Resume.
  void Pause(NodeId node);
  void Resume(NodeId node);
  // Hands an input to the node as soon as it has time. Does nothing if the node is off.
  void Deliver(NodeId node, Input input);
  // For reports: the node's fibers that have waited for `at_least` or longer, the longest first.
  std::vector<FiberWait> Waits(NodeId node, Nanos at_least = 0);
  std::string TakePrinted() { return host_ != nullptr ? host_->TakePrinted() : ""; }

 private:
  // A crash resets everything except for the first two fields.
  struct Node {
    int incarnation = 0;
    Disk disk;
    bool up = false;
    bool paused = false;
    std::vector<Input> inbox;
    Nanos busy_until = 0;
    Nanos step_at = kNever;   // the earliest step in the queue
    int crash_countdown = 0;  // outputs of crash_kind until the crash; 0: no crash planned
    Output::Kind crash_kind = Output::Kind::kSend;
    std::function<void()> after_crash;
    int warnings = 0;
  };
  // Steps a node, or runs an action if node is kAction.
  struct Event {
    Nanos at;
    uint64_t order;
    NodeId node;
    uint32_t action;  // an index, to keep events small: thousands of them wait
    bool operator>(const Event& other) const {
      return at != other.at ? at > other.at : order > other.order;
    }
  };
  static constexpr NodeId kAction = -2;

  Node& at(NodeId node) { return nodes_[static_cast<size_t>(node)]; }
  const Node& at(NodeId node) const { return nodes_[static_cast<size_t>(node)]; }
  void TakeEvent();
  void StepJudge();
  void StepNode(NodeId node);
  void ScheduleStep(NodeId node, Nanos when);
  // Acts on one output. Returns false if the node has crashed, which makes it the last output.
  bool HandleOutput(NodeId id, Output& output);
  void RecordPersist(NodeId id, Output& output);
  [[noreturn]] void FailForLength();
  [[noreturn]] void FailForSilence();

  const Options options_;
  const ChoiceSource source_;
  Trace trace_;
  Evidence evidence_;
  std::vector<std::string> next_deviations_;
  Machine judge_;
  Nanos judge_step_at_ = kNever;
  Nanos judge_busy_until_ = 0;
  bool test_done_ = false;
  Nanos now_ = 0;
  std::priority_queue<Event, std::vector<Event>, std::greater<Event>> events_;
  uint64_t event_order_ = 0;
  std::vector<std::function<void()>> actions_;
  std::vector<size_t> free_actions_;
  std::unique_ptr<Host> host_;
  std::vector<Node> nodes_;
  OutputHandler on_output_;
  OutputHandler tap_;
  viewer::Recording* recording_ = nullptr;
  std::function<void(viewer::Recording&)> add_last_rows_;
  std::map<std::string, Choices> choices_;
  std::map<std::string, int64_t> stats_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_WORLD_H_
