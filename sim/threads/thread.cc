// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/thread.h"

#include <cerrno>
#include <utility>

#include "sim/clock.h"
#include "sim/entry.h"
#include "sim/races/detector.h"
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
Storage* g_outside = nullptr;

void RunThread(void* (*body)(void*), void* argument) {
  void* result = nullptr;
  try {
    result = body(argument);
  } catch (const ThreadExit& exit) {
    result = exit.result;
  }
  Self()->thread->storage->RunDestructors();
  const races::Unwatched unwatched;
  const auto found = OwnProcess().joinable.find(Self()->thread->id);
  if (found == OwnProcess().joinable.end()) return;
  Joinable& joinable = found->second;
  joinable.has_ended = true;
  joinable.result = result;
  races::Release(&joinable);
  joinable.ended.WakeAll();
}

// Returns the storage that the calling fiber had.
std::unique_ptr<Storage> ExchangeStorage(std::unique_ptr<Storage> next) {
  std::unique_ptr<Storage>& storage = CurrentFiber()->thread->storage;
  storage->SwitchTo(next.get());
  return std::exchange(storage, std::move(next));
}

}  // namespace

Process* BeginProcess(Machine* machine, const void* program) {
  Storage::AddModules();
  if (g_outside == nullptr) g_outside = new Storage;
  auto* const process =
      new Process{.program = *ModuleOf(program != nullptr ? program : &g_outside),
                  .last_id = static_cast<pthread_t>(machine->id() - kJudge) << 32};
  if (machine->id() == kJudge) g_judge = process;
  if (HasEarlyThread()) {
    machine->Warn(
        "the initialiser of a global variable has started a thread. That thread is in no run, and "
        "the grader refuses it. Start it in the server's constructor");
  }
  return process;
}

void EndProcess(Process* process) {
  AbandonFirstUses(process);
  delete process;
}

void BeginThread(Fiber* fiber) {
  if (fiber->thread == nullptr) fiber->thread = new Thread;
  fiber->thread->id = ++fiber->machine->process()->last_id;
  fiber->thread->storage->Reset();
  fiber->thread->spinning = {};
}

void SwitchStorage(Fiber* from, Fiber* to) {
  const auto storage_of = [](Fiber* fiber) {
    return fiber != nullptr ? fiber->thread->storage.get() : g_outside;
  };
  storage_of(from)->SwitchTo(storage_of(to));
}

PooledThread::PooledThread() {
  const races::Unwatched unwatched;
  auto& pool = OwnProcess().pool;
  if (pool.empty()) return;
  races::Acquire(pool.back().get());
  own_ = ExchangeStorage(std::move(pool.back()));
  pool.pop_back();
}

PooledThread::~PooledThread() {
  const races::Unwatched unwatched;
  if (!CurrentFiber()->thread->storage->HasChanged()) return;
  if (own_ == nullptr) own_ = std::make_unique<Storage>();
  races::Release(OwnProcess().pool.emplace_back(ExchangeStorage(std::move(own_))).get());
}

Fiber* Self() { return InWorld() ? CurrentFiber() : nullptr; }

Process& OwnProcess() {
  if (CurrentFiber() != nullptr) return *CurrentFiber()->machine->process();
  if (g_judge == nullptr) g_judge = new Process;  // while an isolated server is loaded
  return *g_judge;
}

int Create(pthread_t* id, const pthread_attr_t* attributes, void* (*body)(void*), void* argument) {
#if __has_include(<sys/single_threaded.h>)
  __libc_single_threaded = 0;  // std::stop_callback asks
#endif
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
