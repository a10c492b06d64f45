// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/assigned_patterns.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <span>
#include <utility>

#include "labgob/unset.h"
#include "sim/race_hooks.h"
#include "sim/threads/modules.h"

namespace sim::races {
namespace {

// Clang fills with ordinary stores, so there each pattern would count as assigned.
#ifdef __clang__
constexpr bool kFillCallsWriteHook = true;
#else
constexpr bool kFillCallsWriteHook = false;
#endif

constexpr size_t kPatternBytes = sizeof(uint32_t);
constexpr size_t kMostTrackedBytes = 256;  // of one write

std::span<const char> g_last_write;
// A direct-mapped set of addresses. It must not allocate, because free() updates it.
const void* g_assigned[size_t{1} << 14];

const void*& AssignedEntry(const void* at) {
  return g_assigned[reinterpret_cast<uintptr_t>(at) / kPatternBytes % std::size(g_assigned)];
}

void SetAssigned(const void* at, bool is_assigned) {
  const void*& entry = AssignedEntry(at);
  if (is_assigned) {
    entry = at;
  } else if (entry == at) {
    entry = nullptr;
  }
}

bool HoldsLocalPattern(const char* at) {
  uint32_t word = 0;
  std::memcpy(&word, at, sizeof(word));
  return word == labgob::kFillOfLocals * uint32_t{0x01010101};
}

// The copy of a constant is a constant, and the copy of an uninitialised field is not.
void TrackCopy(const char* from) {
  const std::span<const char> to = g_last_write;
  // A write and a read of a scalar's size may also be two unrelated statements.
  const bool may_be_assignment = to.size() <= sizeof(uint64_t);
  InspectLastWrite();
  for (size_t offset = 0; offset + kPatternBytes <= to.size(); offset += kPatternBytes) {
    const bool is_constant = HoldsLocalPattern(from + offset) && IsAssignedPattern(from + offset);
    if (is_constant || !may_be_assignment) SetAssigned(&to[offset], is_constant);
  }
}

}  // namespace

void TrackAssignments(const void* at, size_t bytes, bool is_write) {
  if (kFillCallsWriteHook) return;
  const Uninstrumented
      unwatched;  // the linker may choose a project's instrumented copy of std::min
  const std::span access(static_cast<const char*>(at), std::min(bytes, kMostTrackedBytes));
  const bool may_be_copy = !is_write && access.size() == g_last_write.size();
  if (may_be_copy) return TrackCopy(access.data());
  InspectLastWrite();
  if (is_write) g_last_write = access;
}

void InspectLastWrite() {
  const std::span<const char> written = std::exchange(g_last_write, {});
  for (size_t offset = 0; offset + kPatternBytes <= written.size(); offset += kPatternBytes)
    SetAssigned(&written[offset], HoldsLocalPattern(&written[offset]));
}

bool IsAssignedPattern(const void* at) {
  return AssignedEntry(at) == at || threads::ModuleOf(at) != nullptr;
}

}  // namespace sim::races
