// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/origin.h"

#include <cstdint>
#include <dlfcn.h>
#include <map>

#include "sim/scheduler.h"

namespace sim {

const Frame& FrameOf(const void* return_address) {
  static auto* const known = new std::map<const void*, Frame>;  // dladdr is slow
  const auto [frame, is_new] = known->try_emplace(return_address);
  Dl_info info;
  if (is_new && dladdr(return_address, &info) != 0 && info.dli_fname != nullptr) {
    // The byte before a return address belongs to the line of the call.
    const auto offset =
        static_cast<const char*>(return_address) - static_cast<char*>(info.dli_fbase);
    frame->second = {info.dli_fname, static_cast<uint64_t>(offset) - 1};
  }
  return frame->second;
}

// Code without frame pointers gives wrong addresses, which name no line.
[[gnu::noinline, gnu::no_sanitize_address]] Trail TrailOf(const Fiber& fiber) {
  struct Record {
    const Record* caller;
    const void* return_address;
  };
  Trail trail = {};
  const auto* record = static_cast<const Record*>(__builtin_frame_address(0));
  auto lowest = reinterpret_cast<uintptr_t>(fiber.stack);
  const uintptr_t highest = lowest + StackBytes() - sizeof(Record);
  for (const void*& address : trail) {
    const auto at = reinterpret_cast<uintptr_t>(record);
    if (at < lowest || at > highest || at % alignof(Record) != 0) break;
    address = record->return_address;
    lowest = at + sizeof(Record);
    record = record->caller;
  }
  return trail;
}

Origin OriginOf(const std::string& fiber, const Trail& trail, const void* started_by) {
  const races::Uninstrumented unwatched;
  Origin origin{.fiber = fiber, .frames = {}, .start = FrameOf(started_by)};
  for (const void* address : trail) {
    if (address != nullptr) origin.frames.push_back(FrameOf(address));
  }
  return origin;
}

Origin OriginHere() {
  const Fiber& self = *CurrentFiber();
  return OriginOf(self.name, TrailOf(self), self.started_by);
}

}  // namespace sim
