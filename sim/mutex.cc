// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/mutex.h"

#include <algorithm>
#include <cstdint>
#include <exception>

#include "absl/strings/str_format.h"
#include "sim/breakpoint.h"
#include "sim/check.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/machine.h"
#include "sim/origin.h"
#include "sim/races/lifetimes.h"
#include "sim/rules.h"

namespace sim {
namespace {

// With the strategy pct, a fiber of low priority could lose every race for a busy mutex. No real
// system is that unfair. So after this many lost races, the fiber comes first.
constexpr int kMostLostRaces = 32;

Fiber* Self() {
  Fiber* self = CurrentFiber();
  SIM_REQUIRE(self != nullptr, "only a fiber can use a sim::Mutex");
  return self;
}

}  // namespace

void Mutex::Lock(const char* file, int line) {
  const Entry entry;
  races::CheckObject(this);
  Fiber* self = Self();
  const Place place{file, line};
  self->machine->AtWindow(Windows::Kind::kLock, place);
  self->machine->AtLock(place);
  AwaitFree(self, place);
  Take(self, place);
}

void Mutex::AwaitFree(Fiber* self, Place place) {
  if (self->machine->logging()) {
    self->last_lock = TrailOf(*self);
    self->last_lock_at = self->machine->clock();
    g_breakpoint.Pass(self->machine->id(), self->last_lock_at);
  }
  const uint64_t priority = self->priority;
  for (int lost = 0; holder_ != nullptr; ++lost) {
    CheckNoCircle(self, place);
    if (lost == kMostLostRaces) self->priority = UINT64_MAX;
    waiters_.Wait(WaitKind::kMutex, place, this);
  }
  self->priority = priority;
}

bool Mutex::TryLock(const char* file, int line) {
  if (holder_ != nullptr) return false;
  Take(Self(), {file, line});
  return true;
}

void Mutex::Take(Fiber* self, Place place) {
  holder_ = self;
  held_at_ = place;
  self->held.push_back({this, place});
  races::Acquire(this);
}

void Mutex::Unlock() {
  const Entry entry;
  races::CheckObject(this);
  const Place place = held_at_;
  Release();
  // Another fiber may destroy the mutex before this fiber runs again.
  if (std::uncaught_exceptions() > 0) return;
  Self()->machine->AtWindow(Windows::Kind::kUnlock, place);
  Self()->machine->AtLock(place);
}

void Mutex::Release() {
  AssertHeld();
  std::erase_if(holder_->held, [this](const HeldLock& held) { return held.mutex == this; });
  holder_ = nullptr;
  races::Release(this);
  waiters_.WakeOne();
}

void Mutex::AssertHeld() const {
  const Fiber* self = Self();
  if (holder_ == self) return;
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message = absl::StrFormat("\"%s\" must hold the mutex here, but %s holds it", self->name,
                                    holder_ != nullptr ? "\"" + holder_->name + "\"" : "nobody");
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

void Mutex::CheckNoCircle(const Fiber* self, Place place) const {
  if (holder_->machine != self->machine) {
    Failure failure = FailureOf(
        run_rules::kInterface,
        absl::StrFormat("\"%s\" on n%d locks at %s a mutex that n%d holds: servers share no "
                        "memory (is there a global or static variable?)",
                        self->name, self->machine->id(), place.ToString(), holder_->machine->id()));
    failure.places = {place.ToString()};
    Fail(std::move(failure));
  }
  const Mutex* mutex = this;
  for (const Fiber* fiber = holder_; fiber != self; fiber = mutex->holder_) {
    if (fiber->waits != WaitKind::kMutex) return;
    mutex = fiber->awaited_mutex;
    if (mutex->holder_ == nullptr) return;  // free: a woken fiber will take it
  }
  Failure failure = FailureOf(run_rules::kNoDeadlock);
  failure.places = {place.ToString(), held_at_.ToString()};
  if (mutex == this) {
    failure.message =
        absl::StrFormat("deadlock on n%d: \"%s\" locks at %s a mutex that it has held since %s",
                        self->machine->id(), self->name, place.ToString(), held_at_.ToString());
    failure.explanation.advice = "This mutex is not recursive.";
  } else {
    failure.message = absl::StrFormat(
        "deadlock on n%d: \"%s\" locks at %s a mutex that \"%s\" has held since %s, which in turn "
        "waits for one that \"%s\" has held since %s",
        self->machine->id(), self->name, place.ToString(), holder_->name, held_at_.ToString(),
        self->name, mutex->held_at_.ToString());
    failure.explanation.advice = "Lock the two in the same order everywhere.";
    failure.places.push_back(mutex->held_at_.ToString());
  }
  failure.waits = self->machine->Waits();
  std::erase_if(failure.waits,
                [](const FiberWait& it) { return it.self.waits != WaitKind::kMutex; });
  failure.backtrace =
      CaptureBacktrace();  // the lock is often in a getter, and the mistake in its caller
  Fail(std::move(failure));
}

void CondVar::Wait(Mutex* mutex, const char* file, int line) {
  const Entry entry;
  mutex->Release();
  waiters_.Wait(WaitKind::kCondVar, {file, line});
  mutex->Lock(file, line);
}

bool CondVar::WaitAtMost(Mutex* mutex, const absl::Duration& timeout, Place place) {
  const Entry entry;
  const Nanos deadline = DeadlineAfter(Self()->machine->clock(), timeout);
  mutex->Release();
  const bool woken = waiters_.WaitUntil(deadline, WaitKind::kCondVar, place);
  mutex->Lock(place.file, place.line);
  return woken;
}

void CondVar::WakeOne() {
  races::CheckObject(this);
  waiters_.WakeOne();
}

void CondVar::WakeAll() {
  races::CheckObject(this);
  waiters_.WakeAll();
}

}  // namespace sim
