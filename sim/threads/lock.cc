// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/lock.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/races/lifetimes.h"
#include "sim/threads/places.h"
#include "sim/threads/thread.h"

namespace sim::threads {
namespace {

// glibc keeps the type, such as PTHREAD_MUTEX_RECURSIVE, in the two low bits (README.md).
int TypeOf(const pthread_mutex_t* mutex) { return mutex->__data.__kind & 3; }

// True for an internal mutex of libc or libstdc++. These libraries never wait while they hold one,
// so it is always free. It must be no preemption point: a run with a log takes more such locks, and
// would then draw other random numbers than the run that it repeats.
bool IsOfRuntime(const pthread_mutex_t* mutex) {
  const Module* const owner = ModuleOf(mutex);
  return owner != nullptr && owner->is_runtime;
}

// A preemption point: the judge or the scheduling strategy may switch to another fiber here.
void LetOthersRun(Windows::Kind kind, Place place) {
  Self()->machine->AtWindow(kind, place);
  Self()->machine->AtLock(place);
}

}  // namespace

Lock& Lock::At(const volatile void* object) {
  races::CheckObject(const_cast<const void*>(object));
  return OwnProcess().locks[const_cast<const void*>(object)];
}

bool Lock::is_mine() const {
  return mutex_.holder() == Self() || std::ranges::count(readers_, Self()) > 0;
}

int Lock::Take(bool is_shared, Nanos deadline) {
  const Place place = PlaceOfCaller();
  LetOthersRun(Windows::Kind::kLock, place);
  while (true) {
    if (deadline == kNever) mutex_.AwaitFree(Self(), place);
    const bool readers_allow = is_shared || readers_.empty();
    if (mutex_.holder() == nullptr && readers_allow) break;
    if (const int error = AwaitChange(deadline, place)) return error;
  }
  if (!is_shared) {
    mutex_.Take(Self(), place);
    races::Acquire(&readers_);
    return 0;
  }
  readers_.push_back(Self());
  Self()->held.push_back({.mutex = &mutex_, .place = place, .is_shared = true});
  races::Acquire(&mutex_);  // a reader happens after earlier writers, but not after readers
  mutex_.waiters_.WakeAll();
  return 0;
}

int Lock::AwaitChange(Nanos deadline, Place place) {
  if (deadline != kNever) return Await(&changed_, WaitKind::kTimedLock, deadline);
  if (is_mine()) {
    Failure failure = FailureOf(
        run_rules::kNoDeadlock,
        absl::StrFormat("deadlock on n%d: \"%s\" locks at %s a mutex for writing, while it "
                        "holds a shared lock of that mutex",
                        Self()->machine->id(), Self()->name, place.ToString()));
    failure.places = {place.ToString()};
    Fail(std::move(failure));
  }
  changed_.Wait(WaitKind::kMutex, place, &mutex_);
  return 0;
}

int Lock::TakeAgain() {
  ++depth_;
  return 0;
}

int Lock::Give() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  if (depth_ > 0) {
    --depth_;
    return 0;
  }
  changed_.WakeAll();
  const auto reader = std::ranges::find(readers_, Self());
  if (reader == readers_.end()) {
    mutex_.Unlock();
    return 0;
  }
  readers_.erase(reader);
  const auto held = std::ranges::find(Self()->held, &mutex_, &HeldLock::mutex);
  const Place place = held->place;
  Self()->held.erase(held);
  races::Release(&readers_);
  LetOthersRun(Windows::Kind::kUnlock, place);
  return 0;
}

int Lock::Wait(CondVar* condition, Nanos deadline) ABSL_NO_THREAD_SAFETY_ANALYSIS {
  const Place place = PlaceOfCaller();
  const int depth = std::exchange(depth_, 0);
  changed_.WakeAll();
  const absl::Duration left = absl::Nanoseconds(deadline - Self()->machine->clock());
  bool is_woken = true;
  if (deadline == kNever) {
    condition->Wait(&mutex_, place.file, place.line);
  } else {
    is_woken = condition->WaitFor(&mutex_, left, place.file, place.line);
  }
  depth_ = depth;
  return is_woken ? 0 : ETIMEDOUT;
}

int LockMutex(pthread_mutex_t* mutex, Nanos deadline) {
  if (IsOfRuntime(mutex)) {
    ++Self()->native_locks;
    races::Acquire(mutex);
    return 0;
  }
  Lock& lock = Lock::At(mutex);
  if (TypeOf(mutex) == PTHREAD_MUTEX_RECURSIVE && lock.is_mine()) return lock.TakeAgain();
  const bool is_checked_relock = TypeOf(mutex) == PTHREAD_MUTEX_ERRORCHECK && lock.is_mine();
  if (is_checked_relock && deadline != kOnlyTry) return EDEADLK;
  return lock.Take(deadline);
}

int UnlockMutex(pthread_mutex_t* mutex) {
  if (IsOfRuntime(mutex)) {
    --Self()->native_locks;
    races::Release(mutex);
    return 0;
  }
  Lock& lock = Lock::At(mutex);
  // POSIX leaves it undefined to unlock another thread's normal mutex. There, Give fails the run.
  const bool checks_owner = TypeOf(mutex) != PTHREAD_MUTEX_NORMAL;
  if (checks_owner && !lock.is_mine()) return EPERM;
  return lock.Give();
}

CondVar& ConditionAt(const pthread_cond_t* condition) {
  races::CheckObject(condition);
  return OwnProcess().conditions[condition];
}

}  // namespace sim::threads
