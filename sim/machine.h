// Part of Raftlab, under the MIT License (see LICENSE).
//
// A simulated machine, on the student's side of the border: its fibers, its clock, its timers.
// It has one processor. Fibers take turns, and each turn costs a little virtual time.
//
// A machine knows nothing of the network or of other machines. Step() gives it inputs at a moment
// of virtual time. The machine runs until it is quiet and returns its outputs. The judge's own
// fibers (tests) run on a machine too.

#ifndef RAFTLAB_SIM_MACHINE_H_
#define RAFTLAB_SIM_MACHINE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <queue>
#include <set>
#include <string>
#include <vector>

#include "sim/border.h"
#include "sim/choices.h"
#include "sim/fiber.h"
#include "sim/rules.h"
#include "sim/slow_disk.h"
#include "sim/strategy.h"
#include "sim/warning.h"
#include "sim/windows.h"

namespace sim {

// The virtual cost of one fiber turn, one lock or one unlock. Even a loop that never sleeps
// moves time.
inline constexpr Nanos kTurnCost = 1'000;
// A step that is not quiet after this time continues later. Other machines may act in between.
inline constexpr Nanos kLongestStep = 10'000'000;
// A fiber with more locks, unlocks, waits and yields than this in a second polls without a pause.
inline constexpr int64_t kMostTurns = run_rules::kNoHang.count(1);
// A fiber with more timeouts than this in a second polls with tiny pauses, and gets a warning.
inline constexpr int64_t kMostTimeouts = 2'000;
// The maximum length of a fiber's name. Reports repeat these names.
inline constexpr size_t kLongestName = 80;

namespace races {
struct Life;
}
namespace threads {
struct Process;
}

class Machine {
 public:
  // The body of the machine's first fiber, which runs from boot on.
  using Program = std::function<void(const BootImage&)>;
  // Receives each input. It may start and wake fibers, but must not wait.
  using InputHandler = std::function<void(Input)>;

  // `random` is the source of the node's own random numbers.
  Machine(NodeId id, Strategy strategy, Choices random);
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // The machine that runs a fiber or handles inputs now. Null outside of every step.
  static Machine* Current();

  // --- Called by the judge's side. ---

  // Starts `program` with the next step. Requests that arrive before it has returned wait until then.
  // REQUIRES: powered off.
  void Boot(Program program, BootImage image);
  // A power cut. No fiber and no destructor runs again, and all timers and outputs are lost.
  void PowerOff();
  // Runs from `now`, or from the end of the last step if that is later, until no fiber is ready.
  StepResult Step(Nanos now, std::vector<Input> inputs);
  // Switches log lines on or off. When they are off, sim::Log costs almost nothing.
  void set_logging(bool logging) { logging_ = logging; }
  // Looks for data races from the next boot on (races/detector.h).
  void set_finds_races(bool finds_races) { finds_races_ = finds_races; }
  // Of all fibers, the longest first.
  std::vector<FiberWait> Waits() const;

  // --- Called by code that runs on the machine. ---

  NodeId id() const { return id_; }
  Nanos clock() const { return clock_; }
  bool logging() const { return logging_; }
  // The memory in this machine's large blocks (memory.h). Only differences have a meaning.
  int64_t LargeBytes() const;
  SlowDisk& disk() { return disk_; }
  // The node's own random numbers.
  Choices& random() { return random_; }
  // Requests that arrive before the program has returned wait until then.
  void set_input_handler(InputHandler handler) { input_handler_ = std::move(handler); }
  // The machine offers a service. So its program must return without a call, or requests would wait.
  void set_serves() { serves_ = true; }
  // Sends an output with the clock's time. Returns at once.
  void Emit(Output output);
  // Gives the student a warning. A repeated sentence is given once.
  void Warn(const std::string& sentence);
  void Warn(const Warning& warning);
  void Go(std::string name, std::function<void()> body, const void* started_by = nullptr);
  void Yield();
  void SleepUntil(Nanos deadline, WaitKind kind, Place place);
  // Called before a lock is taken and after it is released. Other fibers may run first.
  void AtLock(Place place);
  void AtWindow(Windows::Kind kind, Place place) {
    if (windows_.is_on() && booted_) windows_.Pass(kind, place);
  }

  // Holds the per-machine state of the layer above (labrpc) until the next power cut.
  std::shared_ptr<void>& service_slot() { return service_slot_; }

  // --- For fibers, queues and the scheduler. ---

  // Suspends the calling fiber until MakeReady. The arguments are for reports and deadlock checks.
  void Suspend(WaitKind kind, Place place, const Mutex* mutex = nullptr);
  void MakeReady(Fiber* fiber);
  // Makes the calling fiber's next wait end at `deadline` at the latest.
  void SetTimer(Nanos deadline);
  // Ends the calling fiber, after its body has returned.
  void FinishCurrent();
  Strategy& strategy() { return strategy_; }
  threads::Process* process() const { return process_; }
  bool has_ready() const { return !ready_.empty(); }

 private:
  struct Timer {
    Nanos deadline;
    uint64_t order;
    Fiber* fiber;
    uint64_t epoch;
    bool operator>(const Timer& other) const {
      return deadline != other.deadline ? deadline > other.deadline : order > other.order;
    }
  };

  void FireTimers();
  // Runs fibers until none is ready, or until the step's time is over.
  void RunFibers();
  void TakeInputs();
  bool BootNeedsReplies() const;
  Nanos NextTimer();
  // Removes the next fiber to run from the ready list. Returns null if the step is over.
  Fiber* PickNext();
  void SwitchAway();
  // Fails the run if the machine's fibers wait only for each other.
  void CheckDeadlock();
  // Fails the run if the calling fiber polls without a pause, instead of waiting for a change.
  void CountTurn(Place place);
  // Warns if the timers of this fiber expire so often that runs become slow.
  void CountTimeout(Fiber* fiber);

  const NodeId id_;
  Strategy strategy_;
  Choices random_;
  bool logging_ = false;
  bool finds_races_ = false;
  races::Life* life_ = nullptr;  // null unless it looks for races
  threads::Process* process_ = nullptr;
  Windows windows_;
  SlowDisk disk_;
  Nanos clock_ = 0;
  Nanos step_end_ = 0;
  std::vector<Fiber*> live_;
  std::vector<Fiber*> ready_;
  std::priority_queue<Timer, std::vector<Timer>, std::greater<Timer>> timers_;
  uint64_t timer_order_ = 0;
  bool booted_ = false;  // the program has returned
  bool serves_ = false;
  Nanos boot_began_ = 0;
  std::vector<Input> inbox_;
  std::vector<Output> outputs_;
  // Machines may share a heap, so each counts the changes during its own steps, and the blocks that
  // cross the border. During a step, LargeBytesInUse() must be added.
  int64_t large_bytes_ = 0;
  std::set<std::string> warned_;
  InputHandler input_handler_;
  std::shared_ptr<void> service_slot_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_MACHINE_H_
