// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/thread.h"

#include <cerrno>
#include <utility>

#include "sim/clock.h"
#include "sim/entry.h"
#include "sim/races/detector.h"
#include "sim/real.h"
#include "sim/threads/places.h"

#if __has_include(<sys/single_threaded.h>)
#include <sys/single_threaded.h>
#endif

namespace sim::threads {
namespace {

// Unwinds the stack of a thread that has called pthread_exit.
struct ThreadExit {
  void* result;
};

Process* g_judge = nullptr;
Thread* g_outside = nullptr;  // the real thread, which runs the loop that steps the machines

void RunThread(void* (*body)(void*), void* argument) {
  void* result = nullptr;
  try {
    result = body(argument);
  } catch (const ThreadExit& exit) {
    result = exit.result;
  }
  EndThread();
  const races::Uninstrumented unwatched;
  const auto found = OwnProcess().joinable.find(Self()->thread->id);
  if (found == OwnProcess().joinable.end()) return;
  Joinable& joinable = found->second;
  joinable.has_ended = true;
  joinable.result = result;
  races::Release(&joinable);
  joinable.ended.WakeAll();
}

}  // namespace

std::shared_ptr<Storage> ExchangeStorage(std::shared_ptr<Storage> next) {
  std::shared_ptr<Storage>& storage = CurrentFiber()->thread->storage;
  storage->SwitchTo(next.get());
  return std::exchange(storage, std::move(next));
}

Process* BeginProcess(Machine* machine, const void* program) {
  Storage::AddModules();
#if __has_include(<sys/single_threaded.h>)
  // While glibc's flag is set, libstdc++ counts references without atomics, and std::stop_callback wakes
  // no waiter. Fibers are threads, whether or not the program has called pthread_create.
  __libc_single_threaded = 0;
#endif
  if (g_outside == nullptr)
    g_outside = new Thread{.id = SIM_REAL(pthread_self)(), .storage = std::make_shared<Storage>()};
  auto* const process =
      new Process{.program = *ModuleOf(program != nullptr ? program : &g_outside),
                  .random_bits = machine->random().Peek(),
                  .last_id = static_cast<pthread_t>(machine->id() - kJudge) << 32};
  if (machine->id() == kJudge) g_judge = process;
  if (HasEarlyThread()) {
    machine->Warn(
        "the initialiser of a global variable started a thread. That thread runs outside the "
        "simulator, so the grader rejects it. Start it in the server's constructor");
  }
  return process;
}

void EndProcess(Process* process) {
  AbandonFirstUses(process);
  delete process;
}

void BeginThread(Fiber* fiber) {
  if (fiber->thread == nullptr) fiber->thread = new Thread;
  Thread& thread = *fiber->thread;
  thread.id = ++fiber->machine->process()->last_id;
  thread.saved_errno = 0;
  thread.spinning = {};
  const bool runs_the_test = fiber->machine->id() == kJudge && thread.id == 1;
  if (runs_the_test) {
    thread.id = g_outside->id;
    thread.storage = g_outside->storage;
    return;
  }
  if (thread.storage.use_count() != 1) thread.storage = std::make_shared<Storage>();
  thread.storage->Reset();
}

void EndThread() {
  const std::shared_ptr<Storage>& storage = CurrentFiber()->thread->storage;
  if (storage.use_count() == 1) storage->RunDestructors();
}

void SwitchStorage(Fiber* from, Fiber* to) {
  Thread& leaving = from != nullptr ? *from->thread : *g_outside;
  const Thread& entering = to != nullptr ? *to->thread : *g_outside;
  leaving.saved_errno = errno;
  leaving.storage->SwitchTo(entering.storage.get());
  if (races::g_has_history) races::Forget(&errno, sizeof(errno));
  errno = entering.saved_errno;
}

PooledThread::PooledThread() {
  const races::Uninstrumented unwatched;
  auto& pool = OwnProcess().pool;
  if (pool.empty()) return;
  races::Acquire(pool.back().get());
  own_ = ExchangeStorage(std::move(pool.back()));
  pool.pop_back();
}

PooledThread::~PooledThread() {
  const races::Uninstrumented unwatched;
  if (!CurrentFiber()->thread->storage->HasChanged()) return;
  if (own_ == nullptr) own_ = std::make_shared<Storage>();
  races::Release(OwnProcess().pool.emplace_back(ExchangeStorage(std::move(own_))).get());
}

Fiber* Self() { return InWorld() ? CurrentFiber() : nullptr; }

bool IsOnNode() { return Self() != nullptr && Self()->machine->id() != kJudge; }

Process& OwnProcess() {
  if (CurrentFiber() != nullptr) return *CurrentFiber()->machine->process();
  if (g_judge == nullptr) g_judge = new Process;  // while an isolated server is loaded
  return *g_judge;
}

int Create(pthread_t* id, const pthread_attr_t* attributes, void* (*body)(void*), void* argument) {
  Self()->machine->Go(
      "thread of " + PlaceOfCaller().ToString(), [=] { RunThread(body, argument); },
      Self()->entry->return_address);
  *id = OwnProcess().last_id;
  int state = PTHREAD_CREATE_JOINABLE;
  if (attributes != nullptr) pthread_attr_getdetachstate(attributes, &state);
  if (state == PTHREAD_CREATE_JOINABLE) OwnProcess().joinable.try_emplace(*id);
  return 0;
}

int Join(pthread_t id, void** result, Nanos deadline) {
  if (id == Self()->thread->id) return EDEADLK;
  const auto found = OwnProcess().joinable.find(id);
  if (found == OwnProcess().joinable.end()) return EINVAL;
  Joinable& joinable = found->second;
  while (!joinable.has_ended) {
    if (const int error = Await(&joinable.ended, WaitKind::kJoin, deadline)) return error;
  }
  races::Acquire(&joinable);
  if (result != nullptr) *result = joinable.result;
  return Detach(id);
}

int Detach(pthread_t id) { return OwnProcess().joinable.erase(id) > 0 ? 0 : EINVAL; }

void Exit(void* result) { throw ThreadExit{result}; }

}  // namespace sim::threads
