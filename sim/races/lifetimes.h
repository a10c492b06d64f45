// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds uses of freed memory, and of local variables whose function has returned.
//
// The heap knows which blocks are allocated (sim/memory.cc). On the stack of a suspended fiber,
// only the frames above its wait are alive. But memory that has a new owner looks alive again. So a
// run with the detector keeps freed blocks and finished stacks in quarantine before it reuses them.
// Only a run with a log affords a long quarantine, and the backtrace of each free.

#ifndef RAFTLAB_SIM_RACES_LIFETIMES_H_
#define RAFTLAB_SIM_RACES_LIFETIMES_H_

#include <cstddef>

#include "sim/fiber.h"

namespace sim::races {

// From here on, the quarantine is long, and every access is checked, not only a sample.
void LookClosely();
extern bool g_looks_closely;

// Reports a memory error (misuse.h) if the address is in a freed block, or in the frame of a
// function that has returned. `verb` is a word such as "reads". REQUIRES: IsWatchedFiber().
void CheckAlive(const void* address, const char* verb);
// CheckAlive for a lock or another object that a program hands to the framework, whose own accesses
// are not instrumented. Does nothing on a fiber without the detector.
void CheckObject(const void* object);

// --- Stacks. ---

// A new fiber takes over its stack. `parent` is the calling fiber, or null.
void NoteStart(Fiber* fiber, const Fiber* parent);
// The calling fiber is about to be suspended in `frame`.
void NoteWait(Fiber* fiber, const void* frame);
void NoteEnd(Fiber* fiber);
// True if CheckAlive has ever seen another fiber use this stack.
bool IsStackShared(const Fiber& fiber);

// --- The heap. ---

// Puts a freed block into quarantine. Returns the block that the heap may reuse now: this one if it
// gets no quarantine, an older one that it has evicted, or null.
// REQUIRES: IsWatchedFiber().
void* NoteFree(void* block, size_t bytes, bool is_small);

// The state of the block around an address, or kNone outside of our heap of small blocks.
// sim/memory.cc has the definition.
enum class SmallBlock { kNone, kInUse, kFree };
SmallBlock SmallBlockAt(const void* address);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_LIFETIMES_H_
