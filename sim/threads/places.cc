// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/places.h"

#include <algorithm>
#include <array>
#include <execinfo.h>
#include <string>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "sim/entry.h"
#include "sim/threads/thread.h"

namespace sim::threads {
namespace {

using Callers = std::array<const void*, kFramesInMark>;

[[gnu::no_sanitize_address]] Callers CallersByFramePointers(const Fiber& self) {
  Callers callers = {};
  const FrameRecord* frame = self.entry;
  for (size_t i = 0; i < callers.size() && frame != nullptr; frame = CallerOf(frame, self))
    callers[i++] = frame->return_address;
  return callers;
}

// Unwinding is slower than following frame pointers, but it also gets through the system's
// libraries, which have none.
Callers CallersByUnwinding(const Fiber& self) {
  std::array<void*, 3 * kFramesInMark> all = {};
  backtrace(all.data(), all.size());
  Callers callers = {};
  std::copy_n(std::find(all.begin(), all.end() - kFramesInMark, self.entry->return_address),
              kFramesInMark, callers.begin());
  return callers;
}

}  // namespace

std::string MarkOf(std::span<const void* const> callers, const Module& program) {
  std::string offsets;
  size_t frames = 0;
  for (const void* const caller : callers) {
    // The byte before a return address belongs to the line of the call.
    const uintptr_t offset = reinterpret_cast<uintptr_t>(caller) - 1 - program.begin;
    if (program.Has(caller) && ++frames <= kFramesInMark)
      absl::StrAppend(&offsets, offsets.empty() ? "" : ".", absl::Hex(offset));
  }
  return std::string(kMarkBegin) + offsets;
}

Place PlaceOfCaller() {
  static auto* const marks = new std::unordered_map<uint64_t, std::string>;
  const races::Uninstrumented unwatched;
  const Fiber& self = *CurrentFiber();
  if (self.machine->id() == kJudge) return {"(the test)", 0};
  const Module& program = OwnProcess().program;
  const Callers callers = program.Has(self.entry->return_address) ? CallersByFramePointers(self)
                                                                  : CallersByUnwinding(self);
  uint64_t hash = 0;
  for (const void* const caller : callers) hash = Mix(hash, reinterpret_cast<uintptr_t>(caller));
  std::string& mark = (*marks)[hash];
  if (mark.empty()) mark = MarkOf(callers, program);
  return {mark.c_str(), 1};
}

}  // namespace sim::threads
