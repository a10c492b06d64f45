// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds uses of freed memory, and of local variables whose function has returned.
//
// The heap knows its blocks in use (sim/memory.cc). Of a stack, only the part above the fiber's wait is in
// use. Memory that has a new user looks alive. So in a run with a log, blocks and stacks rest before their
// next use. Other runs reuse them as ever, so that no verdict depends on these checks.

#ifndef RAFTLAB_SIM_RACES_LIFETIMES_H_
#define RAFTLAB_SIM_RACES_LIFETIMES_H_

#include <cstddef>

#include "sim/fiber.h"

namespace sim::races {

// From this call on, memory rests, and each access is checked.
void LookClosely();
extern bool g_looks_closely;

// Tells a misuse if the memory has ended. `verb` is a word such as "reads". REQUIRES: IsWatchedFiber().
void CheckAlive(const void* address, const char* verb);
// The same for a lock or another object that a program hands to the framework, on any fiber.
void CheckObject(const void* object);

// --- Stacks. ---

// `parent` is the calling fiber, or null.
void NoteStart(Fiber* fiber, const Fiber* parent);
// The calling fiber is about to be suspended in `frame`.
void NoteWait(Fiber* fiber, const void* frame);
void NoteEnd(Fiber* fiber);
// True if CheckAlive has ever seen another fiber use this stack.
bool IsStackShared(const Fiber& fiber);

// --- The heap. ---

// Keeps the place at which the calling fiber frees the block. Returns the block that may be used again
// now: this one, an older one of the same kind, or null. REQUIRES: IsWatchedFiber().
void* NoteFree(void* block, size_t bytes, bool is_small);

// sim/memory.cc answers this.
enum class SmallBlock { kNone, kInUse, kFree };
SmallBlock SmallBlockAt(const void* address);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_LIFETIMES_H_
