// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/machine.h"

#include <algorithm>
#include <cstring>
#include <new>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/breakpoint.h"
#include "sim/check.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/memory.h"
#include "sim/mutex.h"
#include "sim/origin.h"
#include "sim/races/detector.h"
#include "sim/races/lifetimes.h"
#include "sim/rules.h"
#include "sim/saves.h"
#include "sim/scheduler.h"
#include "sim/system_random.h"
#include "sim/threads/thread.h"
#include "sim/variable_hooks.h"
#include "sim/warning_outputs.h"

namespace sim {
namespace {

// The place of a wait that the strategy has caused.
constexpr char kInterrupted[] = "(interrupted)";

Machine* g_current = nullptr;

void AddOrigin(Output* output) {
  const Fiber& self = *CurrentFiber();
  if (output->kind == Output::Kind::kReply) {  // the handler has returned by now
    output->origins.push_back(OriginOf(self.name, self.last_lock, self.started_by));
    output->origins.back().at = self.last_lock.front() != nullptr ? self.last_lock_at : output->at;
  } else if (output->kind <= Output::Kind::kEvent) {
    output->origins.push_back(OriginHere());
    output->origins.back().at = output->at;
  }
  if (output->kind <= Output::Kind::kEvent) g_breakpoint.Pass(self.machine->id(), output->at);
}

}  // namespace

std::string Place::ToString() const {
  // Makes the path begin at the project's folder, in every build directory.
  const std::string_view here = __FILE__;
  const std::string_view root = here.substr(0, here.size() - std::strlen("sim/machine.cc"));
  std::string_view path = file;
  if (path.starts_with(root)) path.remove_prefix(root.size());
  return absl::StrCat(std::string(path), ":", line);
}

FiberWait Fiber::Wait() const {
  const auto state_of = [](const Fiber& it) {
    const bool has_place = it.waits != WaitKind::kNone;
    return FiberWait::State{it.name, it.waits, has_place ? it.waits_at.ToString() : ""};
  };
  FiberWait wait = {machine->id(), state_of(*this), machine->clock() - waits_since};
  const bool awaits_mutex = waits != WaitKind::kNone && awaited_mutex != nullptr;
  if (awaits_mutex && awaited_mutex->holder() != nullptr) {
    wait.holder = state_of(*awaited_mutex->holder());
    wait.held_at = awaited_mutex->held_at().ToString();
  }
  return wait;
}

Machine* Machine::Current() { return g_current; }

Machine::Machine(NodeId id, Strategy strategy, Choices random)
    : id_(id), strategy_(std::move(strategy)), random_(std::move(random)) {}

void Machine::Boot(Program program, BootImage image) {
  SIM_CHECK(live_.empty(), "a machine boots only when it is off");
  Machine* const before = std::exchange(g_current, this);
  booted_ = serves_ = false;
  ForgetSeedOf(this);
  if (finds_races_) life_ = races::BeginLife();
  if (finds_races_ && logging_) races::LookClosely();
  StartScheduler();
  const auto* const function = program.target<void (*)(const BootImage&)>();
  process_ = threads::BeginProcess(
      this, function != nullptr ? reinterpret_cast<void*>(*function) : nullptr);
  Go("main", [this, program = std::move(program), image = std::move(image)] {
    boot_began_ = clock_;
    variables::NoteBoot(image);
    program(image);
    booted_ = true;
    races::Release(this);  // for the handlers
    const races::Uninstrumented unwatched;
    TakeInputs();  // waiting inputs compete with the fibers that the program has started
  });
  g_current = before;
}

void Machine::PowerOff() {
  variables::NotePowerOff(id_);
  for (Fiber* fiber : live_) AbandonFiber(fiber);
  threads::EndProcess(process_);
  process_ = nullptr;
  races::EndLife(std::exchange(life_, nullptr));
  live_.clear();
  ready_.clear();
  outputs_.clear();
  inbox_.clear();
  timers_ = {};
  // Drops both values without their destructors, which would run the student's code.
  new (&input_handler_) InputHandler();
  new (&service_slot_) std::shared_ptr<void>();
}

StepResult Machine::Step(Nanos now, std::vector<Input> inputs) {
  Machine* const before = std::exchange(g_current, this);
  clock_ = std::max(clock_, now);
  step_end_ = clock_ + kLongestStep;
  FireTimers();
  large_bytes_ -= LargeBytesInUse();
  for (Input& input : inputs) {
    if (windows_.Take(input)) continue;
    if (input.kind == Input::Kind::kSlowDisk) {
      disk_.set_slowest_save(absl::Nanoseconds(input.id));
      continue;
    }
    if (input.kind != Input::Kind::kLost) windows_.NoteInput();
    large_bytes_ += LargeBytesOf(input.bytes);
    inbox_.push_back(std::move(input));
  }
  if (!booted_) RunFibers();
  TakeInputs();
  RunFibers();
  if (ready_.empty() && windows_.Resume()) RunFibers();
  if (ready_.empty()) CheckDeadlock();
  large_bytes_ += LargeBytesInUse();
  g_current = before;
  // A wait until a time that has passed ends with the next step.
  return {.outputs = std::exchange(outputs_, {}),
          .clock = clock_,
          .next_timer = std::max(NextTimer(), now)};
}

void Machine::RunFibers() {
  if (Fiber* next = PickNext()) SwitchTo(next);
}

void Machine::TakeInputs() {
  auto due = inbox_.begin();
  if (!booted_) {
    if (!BootNeedsReplies()) return;
    due = std::stable_partition(
        due, inbox_.end(), [](const Input& input) { return input.kind == Input::Kind::kRequest; });
  }
  for (auto input = due; input != inbox_.end() && input_handler_; ++input)
    input_handler_(std::move(*input));
  inbox_.erase(due, inbox_.end());
}

// A constructor may wait for its own call, or for that of another fiber. A short pause needs no reply.
bool Machine::BootNeedsReplies() const {
  constexpr Nanos kShortPause = 100'000'000;
  if (serves_ || live_.empty()) return false;
  const WaitKind waits = live_.front()->waits;
  const bool pauses =
      waits == WaitKind::kNone || waits == WaitKind::kSleep || waits == WaitKind::kMutex;
  return !pauses || clock_ - boot_began_ > kShortPause;
}

std::vector<FiberWait> Machine::Waits() const {
  std::vector<const Fiber*> waiting(live_.begin(), live_.end());
  std::stable_sort(waiting.begin(), waiting.end(),
                   [](const Fiber* a, const Fiber* b) { return a->waits_since < b->waits_since; });
  std::vector<FiberWait> waits;
  waits.reserve(waiting.size());
  for (const Fiber* fiber : waiting) waits.push_back(fiber->Wait());
  return waits;
}

int64_t Machine::LargeBytes() const { return large_bytes_ + LargeBytesInUse(); }

void Machine::Emit(Output output) {
  constexpr size_t kUsualOutputs = 4;  // of a step
  const races::Uninstrumented unwatched;
  output.at = clock_;
  variables::NoteOutput(output);
  if (logging_ && id_ != kJudge && CurrentFiber() != nullptr) AddOrigin(&output);
  large_bytes_ -= LargeBytesOf(output.bytes) + LargeBytesOf(output.extra);
  if (output.kind == Output::Kind::kPersist && KeepsOnlyLastSaves())
    FreeReplacedSaves(output, &outputs_);
  outputs_.reserve(kUsualOutputs);
  outputs_.push_back(std::move(output));
}

void Machine::Warn(const std::string& sentence) {
  const races::Uninstrumented unwatched;
  Warn(Warning{.text = sentence});
}

void Machine::Warn(const Warning& warning) {
  const races::Uninstrumented unwatched;
  if (warned_.insert(warning.text).second) Emit(OutputOfWarning(warning));
}

void Machine::Go(std::string name, std::function<void()> body, const void* started_by) {
  const races::Uninstrumented unwatched;
  if (id_ != kJudge && std::ssize(live_) == run_rules::kResources.count(3)) {
    Failure failure =
        FailureOf(run_rules::kResources,
                  absl::StrFormat("n%d has more than %s fibers. Does a loop start fibers without a "
                                  "pause, or fibers that wait forever?",
                                  id_, run_rules::kResources.Shown(3)));
    failure.backtrace = CaptureBacktrace();
    Fail(std::move(failure));
  }
  Fiber* fiber = TakeFiber();
  if (name.size() > kLongestName) name.resize(kLongestName);
  fiber->name = std::move(name);
  fiber->body = std::move(body);
  fiber->machine = this;
  fiber->entry = nullptr;
  threads::BeginThread(fiber);
  fiber->priority = strategy_.DrawPriority();
  fiber->queue = nullptr;
  fiber->held.clear();
  fiber->native_locks = 0;
  fiber->started_by = started_by;
  fiber->last_lock = {};
  fiber->windows = 0;
  // A loop may start a new fiber for each look, so a fiber continues the counts of its parent.
  const Fiber* parent = CurrentFiber();
  const bool has_parent = parent != nullptr && parent->machine == this;
  fiber->turns = has_parent ? parent->turns : 0;
  fiber->timeouts = has_parent ? parent->timeouts : 0;
  fiber->turns_since = has_parent ? parent->turns_since : clock_;
  races::Start(fiber, has_parent ? parent : nullptr, life_);
  variables::NoteStart(*fiber);
  fiber->live_index = live_.size();
  live_.push_back(fiber);
  fiber->waits = WaitKind::kNone;
  fiber->waits_since = clock_;
  ready_.push_back(fiber);
}

void Machine::Yield() {
  CountTurn({});
  if (ready_.empty() && clock_ < step_end_) {
    clock_ += kTurnCost;  // no other fiber is ready: this one continues
    return;
  }
  ready_.push_back(CurrentFiber());
  SwitchAway();
}

void Machine::SleepUntil(Nanos deadline, WaitKind kind, Place place) {
  SetTimer(deadline);
  Suspend(kind, place);
}

void Machine::CountTurn(Place place) {
  constexpr Nanos kSecond = 1'000'000'000;
  Fiber* self = CurrentFiber();
  if (clock_ - self->turns_since >= kSecond) {
    self->turns_since = clock_;
    self->turns = 0;
    self->timeouts = 0;
  }
  if (++self->turns <= kMostTurns || id_ == kJudge) return;
  Failure failure = FailureOf(run_rules::kNoHang);
  failure.message =
      absl::StrFormat("\"%s\" on n%d polls without a pause%s: %d times in %.3f s of virtual time",
                      self->name, id_, place.line > 0 ? absl::StrCat(" at ", place.ToString()) : "",
                      kMostTurns, static_cast<double>(clock_ - self->turns_since) / 1e9);
  failure.explanation.advice =
      "Make it sleep or wait on a condition variable. If it already does, each wait is ending "
      "immediately. Look for a deadline that has passed and is never renewed, or for a loop that "
      "repeats a call or a message.";
  if (place.line > 0) failure.places = {place.ToString()};
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

void Machine::CountTimeout(Fiber* fiber) {
  if (id_ == kJudge || fiber->waits_at.file == kInterrupted) return;
  if (++fiber->timeouts != kMostTimeouts + 1) return;
  const std::string place = fiber->waits_at.ToString();
  const std::string text = absl::StrFormat(
      "\"%s\" polls at %s, more than %d times per second, which slows down every run. Wait on a "
      "condition variable instead",
      fiber->name, place, kMostTimeouts);
  Warn({.kind = Warning::Kind::kPolling, .place = place, .text = text});
}

void Machine::AtLock(Place place) {
  Fiber* self = CurrentFiber();
  clock_ += kTurnCost;
  CountTurn(place);
  const Strategy::Interruption interruption = strategy_.AtLock(*self, !ready_.empty());
  if (interruption.stall > 0) {
    SleepUntil(clock_ + interruption.stall, WaitKind::kSleep, {kInterrupted, 0});
  } else if (interruption.yield || clock_ >= step_end_) {
    Yield();
  }
}

void Machine::Suspend(WaitKind kind, Place place, const Mutex* mutex) {
  Fiber* self = CurrentFiber();
  if (kind == WaitKind::kCall && serves_ && !booted_ && self == live_.front()) {
    Failure failure = FailureOf(run_rules::kInterface);
    failure.message = absl::StrFormat(
        "n%d made a remote call while booting; a server receives messages only after its "
        "constructors have returned, so this call would wait forever. Make the call on a new fiber",
        id_);
    failure.diagnosis = {.servers = {id_}, .is_complete = true};
    failure.backtrace = CaptureBacktrace();
    Fail(std::move(failure));
  }
  CountTurn(place);
  self->waits = kind;
  self->waits_at = place;
  self->waits_since = clock_;
  self->awaited_mutex = mutex;
  self->timed_out = false;
  SwitchAway();
}

void Machine::MakeReady(Fiber* fiber) {
  if (fiber->machine != this) {
    Fail(run_rules::kInterface, absl::StrFormat("n%d woke the fiber \"%s\" of n%d: servers share "
                                                "no memory; they may communicate only through "
                                                "RPCs (is there a global or static variable?)",
                                                id_, fiber->name, fiber->machine->id()));
  }
  variables::NoteWake(*fiber);
  ++fiber->epoch;
  fiber->waits = WaitKind::kNone;
  fiber->queue = nullptr;
  ready_.push_back(fiber);
}

void Machine::SetTimer(Nanos deadline) {
  Fiber* self = CurrentFiber();
  timers_.push({deadline, timer_order_++, self, self->epoch});
}

void Machine::FinishCurrent() {
  Fiber* self = CurrentFiber();
  if (!self->held.empty()) {
    const std::string lock = self->held.back().place.ToString();
    Failure failure = FailureOf(
        run_rules::kInterface,
        absl::StrFormat("\"%s\" on n%d ended without unlocking the mutex that it locked at %s",
                        self->name, id_, lock));
    failure.places = {lock};
    Fail(std::move(failure));
  }
  live_.back()->live_index = self->live_index;
  std::swap(live_[self->live_index], live_.back());
  live_.pop_back();
  strategy_.Forget(self);
  races::Finish(self);
  FinishCurrentFiber(PickNext());
}

void Machine::FireTimers() {
  while (!timers_.empty() && timers_.top().deadline <= clock_) {
    const Timer timer = timers_.top();
    timers_.pop();
    if (timer.fiber->epoch != timer.epoch) continue;  // already woken
    timer.fiber->timed_out = true;
    CountTimeout(timer.fiber);
    if (timer.fiber->queue != nullptr) timer.fiber->queue->Remove(timer.fiber);
    MakeReady(timer.fiber);
  }
}

Nanos Machine::NextTimer() {
  if (!ready_.empty()) return clock_;
  while (!timers_.empty() && timers_.top().fiber->epoch != timers_.top().epoch) timers_.pop();
  return timers_.empty() ? kNever : timers_.top().deadline;
}

Fiber* Machine::PickNext() {
  if (ready_.empty() || clock_ >= step_end_) return nullptr;
  clock_ += kTurnCost;
  const size_t index = strategy_.PickReady(ready_);
  Fiber* fiber = ready_[index];
  ready_.erase(ready_.begin() + static_cast<ptrdiff_t>(index));
  return fiber;
}

void Machine::SwitchAway() { SwitchTo(PickNext()); }

void Machine::CheckDeadlock() {
  const Fiber* stuck = nullptr;
  for (const Fiber* fiber : live_) {
    if (fiber->waits == WaitKind::kCall || fiber->waits == WaitKind::kJudge) return;
    // A sender without a mutex may wait for the handler of a later request, which will receive.
    const bool sends_locked = fiber->waits == WaitKind::kSend && !fiber->held.empty();
    if (fiber->waits == WaitKind::kMutex || sends_locked) stuck = fiber;
  }
  if (stuck == nullptr || NextTimer() != kNever) return;
  Failure failure = FailureOf(run_rules::kNoDeadlock);
  failure.message =
      absl::StrFormat("deadlock on n%d: no fiber can run, and no timer or reply will wake one. %s",
                      id_, stuck->Wait().Describe());
  failure.places = stuck->Wait().Places();
  failure.waits = Waits();
  std::erase_if(failure.waits, [&failure](const FiberWait& it) {
    const bool is_stuck = it.self.waits == WaitKind::kMutex || it.self.waits == WaitKind::kSend;
    return !is_stuck || it.self.place == failure.places.front();
  });
  Fail(std::move(failure));
}

WaitQueue::~WaitQueue() {
  DropDead();
  for (const Waiter& waiter : waiters_) {
    Fiber* fiber = waiter.fiber;
    if (fiber->machine->id() != kJudge) {
      Failure failure = FailureOf(
          run_rules::kInterface,
          absl::StrFormat("a mutex, condition variable or channel of n%d was destroyed while %s",
                          fiber->machine->id(), fiber->Wait().Describe()));
      failure.places = fiber->Wait().Places();
      Fail(std::move(failure));
    }
    fiber->queue = nullptr;
    fiber->awaited_mutex = nullptr;
  }
}

void WarnOfHeldLocks(std::string_view what, std::string_view which, Place place) {
  const Fiber* self = CurrentFiber();
  if (self == nullptr || self->held.empty()) return;
  const std::string lock = self->held.back().place.ToString();
  const std::string text = absl::StrFormat(
      "the mutex locked at %s is held across %s%s at %s: no other fiber can lock "
      "it until that wait ends, perhaps never",
      lock, what, which, place.ToString());
  self->machine->Warn(
      {.kind = Warning::Kind::kHeldLock, .place = place.ToString(), .text = text, .subject = lock});
}

void WaitQueue::DropDead() {
  std::erase_if(waiters_, [](const Waiter& waiter) { return waiter.fiber->epoch != waiter.epoch; });
}

void WaitQueue::Remove(const Fiber* fiber) {
  std::erase_if(waiters_, [fiber](const Waiter& waiter) { return waiter.fiber == fiber; });
}

void WaitQueue::Wait(WaitKind kind, Place place, const Mutex* mutex) {
  const Entry entry;
  races::CheckObject(this);
  Fiber* self = CurrentFiber();
  SIM_CHECK(self != nullptr, "only a fiber can wait");
  waiters_.push_back({self, self->epoch});
  self->queue = this;
  self->machine->Suspend(kind, place, mutex);
}

bool WaitQueue::WaitUntil(Nanos deadline, WaitKind kind, Place place) {
  const Entry entry;
  Fiber* self = CurrentFiber();
  SIM_CHECK(self != nullptr, "only a fiber can wait");
  self->machine->SetTimer(deadline);
  Wait(kind, place);
  return !self->timed_out;
}

void WaitQueue::WakeOne() {
  DropDead();
  if (waiters_.empty()) return;
  Fiber* first = waiters_.front().fiber;
  Machine* machine = Machine::Current() != nullptr ? Machine::Current() : first->machine;
  const size_t index = machine->strategy().PickWaiter(waiters_.size());
  Fiber* fiber = waiters_[index].fiber;
  waiters_.erase(waiters_.begin() + static_cast<ptrdiff_t>(index));
  machine->MakeReady(fiber);
}

void WaitQueue::WakeAll() {
  DropDead();
  for (const Waiter& waiter : waiters_) {
    Machine* machine = Machine::Current() != nullptr ? Machine::Current() : waiter.fiber->machine;
    machine->MakeReady(waiter.fiber);
  }
  waiters_.clear();
}

}  // namespace sim
