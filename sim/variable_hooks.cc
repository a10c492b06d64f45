// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variable_hooks.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <string_view>
#include <utility>

#include "sim/machine.h"
#include "sim/origin.h"
#include "sim/scheduler.h"
#include "sim/show_variables.h"

void sim::internal::AddRootObject(const void* object, const char* name, const void* function) {
  variables::g_has_root_objects = true;
  if (variables::g_recorder != nullptr) variables::RecorderCall()->AddRoot(object, name, function);
}

namespace sim::variables {
namespace {

// Signal handlers use both variables.
std::atomic<bool> g_is_in_recorder = false;
std::atomic<void (*)()> g_action_after_recorder = nullptr;

// A ring of the addresses that the running fiber has read in its turn.
struct Reads {
  std::array<const void*, 1024> addresses = {};
  size_t count = 0;
  bool is_kept = false;
};
Reads g_reads;

// After a wait for a lock or for the disk, and after a preemption, a fiber continues its earlier work.
bool IsOnlyDelayed(const Fiber& fiber) {
  if (fiber.waits == WaitKind::kMutex || fiber.waits == WaitKind::kTimedLock) return true;
  if (fiber.waits == WaitKind::kCall) return true;  // NoteInput follows
  if (fiber.waits != WaitKind::kSleep) return false;
  // A preemption has no line, or waits in a queue (windows.cc). The program's own sleep does neither.
  const bool is_preempted = fiber.waits_at.line == 0 || fiber.queue != nullptr;
  return is_preempted || std::string_view(fiber.waits_at.file).ends_with("sim/slow_disk.cc");
}

}  // namespace

Recorder* g_recorder = nullptr;
bool g_has_root_objects = false;

RecorderCall::RecorderCall() : recorder_(g_recorder) {
  g_is_in_recorder.store(true, std::memory_order_relaxed);
  std::atomic_signal_fence(std::memory_order_seq_cst);
  g_recorder = nullptr;
}

RecorderCall::~RecorderCall() {
  g_recorder = recorder_;
  g_is_in_recorder.store(false, std::memory_order_release);
  if (g_action_after_recorder != nullptr) g_action_after_recorder.exchange(nullptr)();
}

void RunOutsideOfRecorder(void (*action)()) {
  if (!g_is_in_recorder) return action();
  g_action_after_recorder = action;
}

// Not inlined, so that the hooks of all other runs stay small.
[[gnu::noinline]] void RecordWrite(const void* address, size_t bytes, const void* frame) {
  RecorderCall()->BeforeWrite(address, bytes, frame);
}

[[gnu::noinline]] void RecordRead(const void* address) {
  if (!g_reads.is_kept) g_reads.addresses[g_reads.count++ % g_reads.addresses.size()] = address;
}

void KeepLastReads() { g_reads.is_kept = true; }

std::vector<const void*> LastReads() {
  const size_t ring = g_reads.addresses.size();
  std::vector<const void*> latest_first;
  for (size_t age = 1; age <= std::min(g_reads.count, ring); ++age)
    latest_first.push_back(g_reads.addresses[(g_reads.count - age) % ring]);
  return latest_first;
}

void RecordTurn(const Fiber* fiber) {
  if (!g_reads.is_kept) g_reads.count = 0;
  const Fiber* const last = CurrentFiber();
  const bool is_delayed = last != nullptr && last->waits != WaitKind::kCall && IsOnlyDelayed(*last);
  if (fiber == nullptr) return RecorderCall()->BeginTurn({.is_last_fiber_delayed = is_delayed});
  RecorderCall()->BeginTurn({.fiber = fiber,
                             .node = fiber->machine->id(),
                             .name = fiber->name,
                             .stack = fiber->stack,
                             .stack_bytes = StackBytes(),
                             .is_last_fiber_delayed = is_delayed});
}

void RecordOutput(const Output& output) {
  const Fiber* const fiber = CurrentFiber();
  if (fiber == nullptr || output.kind > Output::Kind::kEvent) return;
  // A handler has returned before its reply leaves, so its last lock stands for it.
  const Trail trail = output.kind == Output::Kind::kReply ? fiber->last_lock : TrailOf(*fiber);
  RecorderCall()->NoteOutput(output, trail);
}

void RecordWake(const Fiber& fiber) {
  // The receiver of a channel only lets the sender continue.
  if (IsOnlyDelayed(fiber) || fiber.waits == WaitKind::kSend) return;
  if (fiber.timed_out) {
    RecorderCall()->WakeByTimer(&fiber);
  } else {
    RecorderCall()->WakeByRunningFiber(&fiber);
  }
}

}  // namespace sim::variables
