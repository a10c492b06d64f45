// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/lifetimes.h"

#include <algorithm>
#include <array>
#include <bitset>
#include <cstdint>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/entry.h"
#include "sim/memory.h"
#include "sim/origin.h"
#include "sim/races/detector.h"
#include "sim/races/misuse.h"
#include "sim/threads/modules.h"

namespace sim::races {

// The frames of a fiber at one moment, innermost first. The function with the address `returns[i]` has
// its variables between `frames[i]` and `frames[i + 1]`.
struct CallChain {
  std::array<const FrameRecord*, 8> frames = {};
  std::array<const void*, 8> returns = {};
};

// Tells which part of a fiber's stack is alive, and which function a dead variable belonged to.
struct StackHistory {
  uint64_t use = 0;             // each new fiber on this stack has another number
  const void* floor = nullptr;  // no variable lives below
  bool has_ended = false;
  bool is_shared = false;
  std::array<CallChain, 4> waits = {};  // a ring with the call chains of the last waits
  size_t wait_count = 0;
  uint64_t use_of_parent = 0;
  CallChain start = {};  // the parent's call chain when it started this fiber
};

bool g_looks_closely = false;

namespace {

struct FreedBlock {
  char* begin;
  size_t bytes;
  Trail trail;  // of the free
};

// The memory that has left a quarantine. Addresses that share a bit only lose their "freed here".
class RecycledMemory {
 public:
  void Add(const FreedBlock& block) {
    for (size_t offset = 0; offset < block.bytes; offset += kBytesPerBit)
      bits_.set(BitOf(block.begin + offset));
  }
  bool Has(const void* address) const { return bits_.test(BitOf(address)); }

 private:
  static constexpr size_t kBytesPerBit = 16;  // the alignment of each block
  static constexpr size_t kBits = size_t{1} << 24;
  static size_t BitOf(const void* address) {
    return reinterpret_cast<uintptr_t>(address) / kBytesPerBit % kBits;
  }

  std::bitset<kBits> bits_;
} g_recycled;

// A quarantine: a ring of the blocks that were freed last. A process calls LookClosely() before its
// first watched free or never, so the ring's size is constant.
template <size_t kShort, size_t kLong>
class FreedBlocks {
 public:
  // Returns the oldest block, which leaves the quarantine, or null while the ring has room.
  void* Add(const FreedBlock& block) {
    const FreedBlock oldest = std::exchange(blocks_[Wrap(count_++)], block);
    if (g_looks_closely) g_recycled.Add(oldest);
    return oldest.begin;
  }

  const FreedBlock* Find(const void* address) const {
    for (size_t age = 1; age <= std::min(count_, g_looks_closely ? kLong : kShort); ++age) {
      const FreedBlock& block = blocks_[Wrap(count_ - age)];
      if (address >= block.begin && address < block.begin + block.bytes) return &block;
    }
    return nullptr;
  }

 private:
  static size_t Wrap(size_t place) { return g_looks_closely ? place % kLong : place % kShort; }

  FreedBlock blocks_[kLong];
  size_t count_;
};

// Each class of sizes has its own quarantine, so that small blocks can stay long without much memory.
constexpr size_t kLargestMediumBlock = 16 << 10;
constexpr size_t kLargestQuarantinedBlock = 512 << 10;

FreedBlocks<4'096, 65'536> g_small_blocks;
FreedBlocks<64, 1'024> g_medium_blocks;
FreedBlocks<8, 256> g_large_blocks;
std::map<const void*, const Fiber*, std::greater<>>* g_stacks = nullptr;  // by their lowest address
uint64_t g_stack_uses = 0;

[[gnu::no_sanitize_address]] CallChain ChainFrom(const FrameRecord* frame, const Fiber& fiber) {
  CallChain chain;
  for (size_t i = 0; i < chain.frames.size() && frame != nullptr; frame = CallerOf(frame, fiber)) {
    chain.frames[i] = frame;
    chain.returns[i++] = frame->return_address;
  }
  return chain;
}

// Returns the index of the function whose frame contains the address, or -1.
int OwnerIn(const CallChain& chain, const void* address) {
  for (int i = 0; i + 1 < std::ssize(chain.frames); ++i) {
    if (chain.frames[i] < address && address < chain.frames[i + 1]) return i;
  }
  return -1;
}

// OwnerIn for the call chain that the parent had when it started the calling fiber. Returns -1 if
// `stack` is not that parent's.
int OwnerAtStart(const Fiber& stack, const void* address) {
  const StackHistory& own = *CurrentFiber()->history;
  return own.use_of_parent == stack.history->use ? OwnerIn(own.start, address) : -1;
}

// Detects a dead variable that looks alive, because a later call of the parent has reused its part
// of the stack. A fiber that has not synchronised with its parent since its start can only have
// pointers into the frames of that moment. If such a frame now has another return address, its
// function has returned.
[[gnu::no_sanitize_address]] bool IsCovered(const Fiber& stack, const void* address) {
  const int owner = OwnerAtStart(stack, address);
  if (owner < 0 || HasNewsOf(stack)) return false;
  const CallChain& start = CurrentFiber()->history->start;
  const void* const caller = start.returns[owner + 1];
  return threads::ModuleOf(caller) != nullptr && start.frames[owner + 1]->return_address != caller;
}

Origin CauseAt(const Trail& trail, const char* note) {
  Origin cause = OriginOf("", trail, nullptr);
  cause.note = note;
  return cause;
}

// The function to which a dead variable belonged, as far as the recorded call chains tell.
Origin LastOwner(const Fiber& stack, const void* address) {
  if (const int owner = OwnerAtStart(stack, address); owner >= 0) {
    return CauseAt({CurrentFiber()->history->start.returns[owner]},
                   "Capture a copy, not a reference or pointer. The variable's lifetime ended with "
                   "this function");
  }
  const StackHistory& history = *stack.history;
  for (size_t age = 1; age <= std::min(history.wait_count, history.waits.size()); ++age) {
    const CallChain& wait = history.waits[(history.wait_count - age) % history.waits.size()];
    if (const int owner = OwnerIn(wait, address); owner >= 0)
      return CauseAt({wait.returns[owner]},
                     "The memory last belonged to this function, and ended with it");
  }
  return {};
}

[[gnu::noinline]] void TellDeadLocal(const Fiber& stack, const void* address, const char* verb) {
  if (!SeeksMisuse()) return;
  const Uninstrumented unwatched;
  TellMemoryError(absl::StrCat(verb, " a local variable of a function that has returned"),
                  LastOwner(stack, address));
}

[[gnu::noinline]] void TellFreed(const FreedBlock* block, const void* address, const char* verb) {
  const Uninstrumented unwatched;
  if (block == nullptr)
    return TellMemoryError(
        absl::StrCat(verb, " freed memory, or memory beside a container's elements"));
  // The pointer may stem from an earlier block at this address. Then the last free is an innocent one.
  const bool knows_free = g_looks_closely && !g_recycled.Has(address);
  if (!knows_free) return TellMemoryError(absl::StrCat(verb, " freed memory"));
  TellMemoryError(absl::StrCat(verb, " freed memory"),
                  CauseAt(Trail(block->trail), "The memory was freed here"));
}

}  // namespace

void LookClosely() { g_looks_closely = true; }

[[gnu::no_sanitize_address]] void CheckAlive(const void* address, const char* verb) {
  if (const SmallBlock block = SmallBlockAt(address); block != SmallBlock::kNone) {
    if (block == SmallBlock::kFree && SeeksMisuse())
      TellFreed(g_small_blocks.Find(address), address, verb);
    return;
  }
  if (const Fiber& self = *CurrentFiber(); IsOnStackOf(self, address)) {
    const void* const frame = __builtin_frame_address(0);  // a signal handler has another stack
    if (address < frame && IsOnStackOf(self, frame)) TellDeadLocal(self, address, verb);
    return;
  }
  if (const auto below = g_stacks->lower_bound(address);
      below != g_stacks->end() && IsOnStackOf(*below->second, address)) {
    const Fiber& stack = *below->second;
    stack.history->is_shared = true;
    if (address < stack.history->floor || IsCovered(stack, address))
      TellDeadLocal(stack, address, verb);
    return;
  }
  // The search in the quarantines is linear, so only the pattern of freed memory starts it.
  const bool looks_freed = *static_cast<const uint8_t*>(address) == kFreedByte;
  if (looks_freed && SeeksMisuse()) {
    const FreedBlock* block = g_medium_blocks.Find(address);
    if (block == nullptr) block = g_large_blocks.Find(address);
    if (block != nullptr) TellFreed(block, address, verb);
  }
}

void CheckObject(const void* object) {
  if (IsWatchedFiber()) CheckAlive(object, "uses");
}

void NoteStart(Fiber* fiber, const Fiber* parent) {
  if (g_stacks == nullptr) g_stacks = new std::map<const void*, const Fiber*, std::greater<>>;
  if (fiber->history == nullptr) {
    fiber->history = new StackHistory;
    g_stacks->emplace(fiber->stack, fiber);
  }
  StackHistory& history = *fiber->history;
  history.use = ++g_stack_uses;
  history.has_ended = false;
  history.use_of_parent =
      parent != nullptr && parent->history != nullptr ? parent->history->use : 0;
  if (parent != nullptr) history.start = ChainFrom(parent->entry, *parent);
}

void NoteWait(Fiber* fiber, const void* frame) {
  StackHistory* const history = fiber->history;
  if (history == nullptr || history->has_ended) return;
  history->floor = fiber->entry != nullptr ? fiber->entry : frame;
  history->waits[history->wait_count++ % history->waits.size()] = ChainFrom(fiber->entry, *fiber);
}

void NoteEnd(Fiber* fiber) {
  fiber->history->has_ended = true;
  fiber->history->floor = fiber->stack + StackBytes();
}

bool IsStackShared(const Fiber& fiber) { return fiber.history->is_shared; }

void* NoteFree(void* block, size_t bytes, bool is_small) {
  if (bytes > kLargestQuarantinedBlock) return block;
  const FreedBlock freed{static_cast<char*>(block), bytes,
                         g_looks_closely ? TrailOf(*CurrentFiber()) : Trail{}};
  if (is_small) return g_small_blocks.Add(freed);
  return bytes <= kLargestMediumBlock ? g_medium_blocks.Add(freed) : g_large_blocks.Add(freed);
}

}  // namespace sim::races
