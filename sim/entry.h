// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between a program's frames and the framework's frames on a fiber's stack.

#ifndef RAFTLAB_SIM_ENTRY_H_
#define RAFTLAB_SIM_ENTRY_H_

#include <cstdint>

#include "sim/fiber.h"
#include "sim/scheduler.h"

namespace sim {

// A frame pointer points to this.
struct FrameRecord {
  const FrameRecord* caller;
  const void* return_address;
};

inline bool IsOnStackOf(const Fiber& fiber, const void* address) {
  return reinterpret_cast<uintptr_t>(address) - reinterpret_cast<uintptr_t>(fiber.stack) <
         StackBytes();
}

// Null at the end of the stack, and usually behind code without frame pointers.
[[gnu::no_sanitize_address]] inline const FrameRecord* CallerOf(const FrameRecord* frame,
                                                                const Fiber& fiber) {
  const FrameRecord* const caller = frame->caller;
  const bool is_aligned = reinterpret_cast<uintptr_t>(caller) % alignof(FrameRecord) == 0;
  return is_aligned && caller > frame && IsOnStackOf(fiber, caller) &&
                 IsOnStackOf(fiber, caller + 1)
             ? caller
             : nullptr;
}

// A function that programs call, and that may wait, begins with this object. The outermost one sets
// Fiber::entry. REQUIRES: the function does not call the program back.
class Entry {
 public:
  explicit Entry(const void* frame = __builtin_frame_address(0)) : fiber_(CurrentFiber()) {
    if (fiber_ != nullptr && fiber_->entry != nullptr) fiber_ = nullptr;
    if (fiber_ != nullptr) fiber_->entry = static_cast<const FrameRecord*>(frame);
  }
  ~Entry() {
    if (fiber_ != nullptr) fiber_->entry = nullptr;
  }
  Entry(const Entry&) = delete;
  Entry& operator=(const Entry&) = delete;

 private:
  Fiber* fiber_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_ENTRY_H_
