// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/scheduler.h"

#include <cxxabi.h>
#include <memory>
#include <sys/mman.h>
#include <vector>

#include <boost/fiber/algo/algorithm.hpp>
#include <boost/fiber/context.hpp>
#include <boost/fiber/fiber.hpp>
#include <boost/fiber/operations.hpp>

#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/failure.h"
#include "sim/machine.h"
#include "sim/races/detector.h"
#include "sim/races/lifetimes.h"
#include "sim/rules.h"
#include "sim/threads/thread.h"
#include "sim/variable_hooks.h"

#if defined(__SANITIZE_ADDRESS__)
#include <sanitizer/asan_interface.h>

// A local variable ends with its function, also with the runtime of g++ 12.
extern "C" [[gnu::weak]] const char* __asan_default_options() {
  return "detect_stack_use_after_return=1";
}
#endif

namespace sim {
namespace {

using boost::fibers::context;

// Runs the fiber that SwitchTo has chosen. No fiber ever waits in Boost's own queues.
class Algorithm final : public boost::fibers::algo::algorithm {
 public:
  void awakened(context* ctx) noexcept override {
    if (ctx->is_context(boost::fibers::type::dispatcher_context)) return;  // never needed
    last_awakened = ctx;
  }
  context* pick_next() noexcept override {
    if (next == nullptr) {
      Fail(run_rules::kInterface, "a fiber waits in Boost.Fiber itself",
           {.advice = "Use sim::SleepFor, sim::Mutex, sim::CondVar and sim::Channel, which follow "
                      "virtual time."});
    }
    return std::exchange(next, nullptr);
  }
  bool has_ready_fibers() const noexcept override { return true; }
  void suspend_until(std::chrono::steady_clock::time_point const&) noexcept override {}
  void notify() noexcept override {}

  context* next = nullptr;
  context* last_awakened = nullptr;
};

// The exceptions in flight, as the Itanium C++ ABI lays them out (section 2.2.2).
struct ExceptionState {
  void* caught;
  unsigned uncaught;
};

struct Scheduler {
  Scheduler() {
    // Boost.Fiber keeps the running context in a private thread_local variable, which no switch may copy.
    threads::Storage::ShareChangesOf([]() -> const void* { return context::active(); });
    algorithm = new Algorithm;
    context::active()->get_scheduler()->set_algo(algorithm);
    main = context::active();
  }
  Algorithm* algorithm = nullptr;
  context* main = nullptr;
  ExceptionState* exceptions = reinterpret_cast<ExceptionState*>(abi::__cxa_get_globals());
  Fiber* current = nullptr;
  uint64_t switches = 0;
  std::vector<Fiber*> all;
  std::vector<Fiber*> idle;          // their contexts wait for a next body
  std::vector<Fiber*> without_body;  // abandoned: only their stacks are used again
};

// Made with the first fiber, so a process without a world never uses Boost.Fiber.
Scheduler* g_scheduler = nullptr;

Scheduler& TheScheduler() {
  if (g_scheduler == nullptr) g_scheduler = new Scheduler;
  return *g_scheduler;
}

// Gives Boost a stack that we own.
struct OwnStack {
  char* stack;
  boost::context::stack_context allocate() {
    boost::context::stack_context result;
    result.size = StackBytes();
    result.sp = stack + StackBytes();
    return result;
  }
  void deallocate(boost::context::stack_context&) noexcept {}
};

// Makes a guard in the page table alone (Linux 6.13 and later). Older kernels need a separate
// mapping, which takes several times as long to make.
constexpr int kInstallGuard = 102;  // MADV_GUARD_INSTALL, which older headers lack

// Returns a stack. Allocates many stacks at a time, with a guard below each.
char* AllocateStack() {
  const size_t bytes = kGuardBytes + StackBytes();
  constexpr size_t kStacks = 32;
  static char* memory = nullptr;
  static size_t left = 0;
  static size_t made = 0;
  if (left == 0) {
    void* more = mmap(nullptr, kStacks * bytes, PROT_READ | PROT_WRITE,
                      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (more == MAP_FAILED) {
      Failure failure = FailureOf(
          run_rules::kResources,
          absl::StrFormat(
              "there is no memory for more fibers: each of the %d fibers has a stack of %d KiB",
              made, StackBytes() >> 10),
          {.advice = "Does a loop start fibers without a pause, or fibers that wait forever?"});
      failure.backtrace = CaptureBacktrace();
      Fail(std::move(failure));
    }
    // A fiber uses few pages of its stack. With huge pages, the whole stack would take memory.
    madvise(more, kStacks * bytes, MADV_NOHUGEPAGE);
    made += kStacks;
    memory = static_cast<char*>(more);
    left = kStacks;
  }
  char* guard = std::exchange(memory, memory + bytes);
  --left;
  if (madvise(guard, kGuardBytes, kInstallGuard) != 0) mprotect(guard, kGuardBytes, PROT_NONE);
  return guard + kGuardBytes;
}

// AddressSanitizer must know the stack that is in use. Null stands for the stack of the real thread.
#if defined(__SANITIZE_ADDRESS__)
struct {
  const void* bottom = nullptr;
  size_t bytes = 0;
  void* sanitizer_stack = nullptr;
} g_real_stack;

[[gnu::no_sanitize_address]] void LeaveStack(Fiber* from, const Fiber* to) {
  __sanitizer_start_switch_fiber(
      from != nullptr ? &from->sanitizer_stack : &g_real_stack.sanitizer_stack,
      to != nullptr ? to->stack : g_real_stack.bottom,
      to != nullptr ? StackBytes() : g_real_stack.bytes);
}

[[gnu::no_sanitize_address]] void EnterStack(const Fiber* fiber) {
  const bool is_first = g_real_stack.bottom == nullptr;
  __sanitizer_finish_switch_fiber(
      fiber != nullptr ? fiber->sanitizer_stack : g_real_stack.sanitizer_stack,
      is_first ? &g_real_stack.bottom : nullptr, is_first ? &g_real_stack.bytes : nullptr);
}
#else
void LeaveStack(Fiber* /*from*/, const Fiber* /*to*/) {}
void EnterStack(const Fiber* /*fiber*/) {}
#endif

// Runs one body after another, because a new context costs more than most bodies do.
void RunBodies(Fiber* fiber) {
  EnterStack(fiber);
  for (;;) {
    fiber->machine->AtWindow(Windows::Kind::kStart, {});
    fiber->body();
    fiber->body = nullptr;  // on this fiber, because captured values may wait in a destructor
    threads::EndThread();
    fiber->machine->FinishCurrent();
  }
}

void MakeContext(Fiber* fiber) {
  Scheduler& scheduler = TheScheduler();
#if defined(__SANITIZE_ADDRESS__)
  __asan_unpoison_memory_region(fiber->stack, StackBytes());
#endif
  boost::fibers::fiber(boost::fibers::launch::post, std::allocator_arg, OwnStack{fiber->stack},
                       [fiber] { RunBodies(fiber); })
      .detach();
  fiber->context = scheduler.algorithm->last_awakened;
}

}  // namespace

Fiber* CurrentFiber() { return g_scheduler != nullptr ? g_scheduler->current : nullptr; }

uint64_t SwitchCount() { return g_scheduler != nullptr ? g_scheduler->switches : 0; }

void CountAsSwitch() { ++TheScheduler().switches; }

void StartScheduler() { TheScheduler(); }

Fiber* TakeFiber() {
  Scheduler& scheduler = TheScheduler();
  // With the race detector, a finished stack stays in quarantine, so an old pointer meets no new variable.
  const size_t resting = races::g_looks_closely ? 256 : races::g_has_history ? 16 : 0;
  if (scheduler.idle.size() > resting) {
    const auto taken = scheduler.idle.end() - 1 - static_cast<ptrdiff_t>(resting);
    Fiber* fiber = *taken;
    scheduler.idle.erase(taken);
    return fiber;
  }
  Fiber* fiber;
  if (!scheduler.without_body.empty()) {
    fiber = scheduler.without_body.back();
    scheduler.without_body.pop_back();
  } else {
    fiber = new Fiber;
    fiber->stack = AllocateStack();
    scheduler.all.push_back(fiber);
  }
  MakeContext(fiber);
  return fiber;
}

void PrepareFibers(int count) {
  std::vector<Fiber*> fibers;
  for (int i = 0; i < count; ++i) fibers.push_back(TakeFiber());
  TheScheduler().idle = std::move(fibers);
}

void FinishCurrentFiber(Fiber* next) {
  Scheduler& scheduler = TheScheduler();
  Fiber* fiber = scheduler.current;
  ++fiber->epoch;
  scheduler.idle.push_back(fiber);
  if (next != fiber) SwitchTo(next);
}

void AbandonFiber(Fiber* fiber) {
  SIM_CHECK(fiber != TheScheduler().current, "a fiber cannot abandon itself");
  ++fiber->epoch;
  static_cast<context*>(fiber->context)->worker_unlink();
  fiber->context = nullptr;
  // The captured values are lost, like all other data in the machine's memory.
  new (&fiber->body) std::function<void()>();
  TheScheduler().without_body.push_back(fiber);
}

void FreezeOtherFibers() {
  const Fiber* const self = CurrentFiber();
  for (Fiber* fiber : TheScheduler().all) {
    // Timers and queues take a fiber with another epoch for one that has been woken already.
    if (fiber != self && fiber->machine == self->machine) ++fiber->epoch;
  }
}

void SwitchTo(Fiber* next) {
  Scheduler& scheduler = TheScheduler();
  if (next == scheduler.current) return;
  ++scheduler.switches;
  variables::NoteTurn(next);
  Fiber* const self = std::exchange(scheduler.current, next);
  if (races::g_has_history && self != nullptr) races::NoteWait(self, __builtin_frame_address(0));
  // Newer versions of Boost.Context save and restore the exceptions at a switch. They would save those
  // of `next`, which SwitchStorage has already put in place. So this fiber restores its own afterwards.
  const ExceptionState own_exceptions = *scheduler.exceptions;
  threads::SwitchStorage(self, next);
  races::Enter(next);
  scheduler.algorithm->next =
      next != nullptr ? static_cast<context*>(next->context) : scheduler.main;
  LeaveStack(self, next);
  context::active()->suspend();
  *scheduler.exceptions = own_exceptions;
  EnterStack(self);
}

}  // namespace sim
