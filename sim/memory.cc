// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guarded heap. libc can fill memory with a pattern too (M_PERTURB), but not in its cache of
// small blocks. Without that cache, malloc takes a quarter of a run's time. So small blocks come
// from this heap, and large blocks from libc.
//
// The heap is divided into runs of blocks. All blocks of a run have one size. The free blocks of
// each size form a list, with the links in their first words.

#include "sim/memory.h"

#include "sim/races/detector.h"
#include "sim/races/lifetimes.h"
#include "sim/races/uninitialised.h"
#include "sim/real.h"
#include "sim/variable_hooks.h"

#if defined(__SANITIZE_ADDRESS__)  // AddressSanitizer has its own heap and finds more errors

void sim::GuardMemory() {}
sim::races::SmallBlock sim::races::SmallBlockAt(const void*) { return SmallBlock::kNone; }
void sim::RunWhenHeapIsFree(void (*action)()) { action(); }
int64_t sim::LargeBytesInUse() { return 0; }
int64_t sim::LargeBytesOf(const std::string&) { return 0; }

#else

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <iterator>
#include <malloc.h>
#include <new>
#include <sys/mman.h>
#include <unistd.h>

// libc's functions, under names that no program replaces.
extern "C" {
void* __libc_malloc(size_t bytes);
void* __libc_calloc(size_t count, size_t bytes);
void* __libc_realloc(void* block, size_t bytes);
void __libc_free(void* block);
}

namespace sim {
namespace {

constexpr size_t kUnit = 16;  // every block's size and address are multiples of this
constexpr size_t kRunBytes = 2048;
constexpr size_t kHeapBytes = size_t{128} << 20;  // beyond this, libc serves small blocks too

// Block sizes in bytes. There are few sizes and short runs, so that a short life of a server
// touches few pages. Larger blocks bypass libc's cache.
constexpr uint16_t kSizes[] = {16,  32,  48,  64,  80,  96,  112, 128, 160,
                               192, 224, 256, 336, 400, 512, 672, 1040};
constexpr size_t kLargestBytes = kSizes[std::size(kSizes) - 1];

// Maps a number of units to the smallest block that has them, as an index in kSizes.
struct SizeIndex {
  constexpr SizeIndex() {
    for (size_t units = 0, size = 0; units < sizeof(of_units); ++units) {
      if (units * kUnit > kSizes[size]) ++size;
      of_units[units] = static_cast<uint8_t>(size);
    }
  }
  uint8_t of_units[kLargestBytes / kUnit + 1] = {};
};
constexpr SizeIndex kSizeIndex;

struct FreeBlock {
  FreeBlock* next;
};

bool g_guarded = false;
char* g_heap = nullptr;
size_t g_heap_bytes = 0;  // size of g_heap
size_t g_used_runs = 0;
int64_t g_large_bytes = 0;
FreeBlock* g_free[std::size(kSizes)];
uint8_t g_size_of_run[kHeapBytes / kRunBytes];
// One bit for each unit. It is set if a block in use begins there.
uint64_t g_live[kHeapBytes / kUnit / 64];

std::atomic<bool> g_is_changing = false;
std::atomic<void (*)()> g_waiting_action = nullptr;

// While this object lives, the lists of this heap or of libc may be half changed.
class Change {
 public:
  Change() {
    g_is_changing.store(true, std::memory_order_relaxed);
    std::atomic_signal_fence(std::memory_order_seq_cst);
  }
  Change(const Change&) = delete;
  Change& operator=(const Change&) = delete;
  ~Change() {
    std::atomic_signal_fence(std::memory_order_seq_cst);
    g_is_changing.store(false, std::memory_order_relaxed);
    if (g_waiting_action.load(std::memory_order_relaxed) == nullptr) return;
    if (const auto action = g_waiting_action.exchange(nullptr)) action();
  }
};

size_t OffsetOf(const void* block) {
  return static_cast<size_t>(static_cast<const char*>(block) - g_heap);
}

bool IsOurs(const void* block) { return OffsetOf(block) < g_heap_bytes; }

size_t SizeOf(const void* block) { return g_size_of_run[OffsetOf(block) / kRunBytes]; }

size_t BytesOf(const void* block) { return kSizes[SizeOf(block)]; }

size_t BytesInLibc(void* block) { return SIM_REAL(malloc_usable_size)(block); }

// Returns true if the block was in use before.
bool ToggleLive(const void* block) {
  const size_t unit = OffsetOf(block) / kUnit;
  const uint64_t bit = uint64_t{1} << (unit % 64);
  g_live[unit / 64] ^= bit;
  return (g_live[unit / 64] & bit) == 0;
}

// Adds a run of free blocks. Returns false if the heap is used up.
bool AddRun(size_t size) {
  if (g_used_runs == g_heap_bytes / kRunBytes) return false;
  char* run = g_heap + g_used_runs * kRunBytes;
  g_size_of_run[g_used_runs++] = static_cast<uint8_t>(size);
  const size_t bytes = kSizes[size];
  for (size_t left = kRunBytes / bytes; left > 0; --left) {
    g_free[size] = new (run + (left - 1) * bytes) FreeBlock{g_free[size]};
  }
  return true;
}

// Returns null if libc must serve the request.
void* Allocate(size_t bytes, int fill) {
  if (!g_guarded || bytes > kLargestBytes) return nullptr;
  const size_t size = kSizeIndex.of_units[(bytes + kUnit - 1) / kUnit];
  if (g_free[size] == nullptr && !AddRun(size)) return nullptr;
  void* block = g_free[size];
  g_free[size] = g_free[size]->next;
  ToggleLive(block);
  return std::memset(block, fill, kSizes[size]);
}

void Free(void* block) {
  if (!ToggleLive(block)) {
    constexpr char kWhy[] = "free(): this memory is not in use; was it freed before?\n";
    [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kWhy, sizeof(kWhy) - 1);
    std::abort();
  }
  const size_t size = SizeOf(block);
  std::memset(block, kFreedByte, kSizes[size]);
  if (races::IsWatchedFiber()) block = races::NoteFree(block, kSizes[size], /*is_small=*/true);
  if (block != nullptr) g_free[SizeOf(block)] = new (block) FreeBlock{g_free[SizeOf(block)]};
}

void FreeLarge(void* block) {
  if (races::IsWatchedFiber() && block != nullptr) {
    const size_t bytes = BytesInLibc(block);
    block = races::NoteFree(std::memset(block, kFreedByte, bytes), bytes, /*is_small=*/false);
  }
  __libc_free(block);
}

void ForgetAccesses(void* block) {
  if (!races::g_has_history) return;
  races::Forget(block, malloc_usable_size(block));
}

int64_t IfLarge(size_t bytes) {
  return bytes >= kLargeBlockBytes ? static_cast<int64_t>(bytes) : 0;
}

// Counts a block of libc that is new (+1) or about to be freed (-1), and returns the block.
void* Count(int sign, void* block) {
  if (g_guarded) g_large_bytes += sign * IfLarge(BytesInLibc(block));
  return block;
}

}  // namespace

races::SmallBlock races::SmallBlockAt(const void* address) {
  if (!IsOurs(address)) return SmallBlock::kNone;
  const auto in_run = static_cast<uint32_t>(OffsetOf(address) % kRunBytes);
  const size_t unit =
      (OffsetOf(address) - in_run % static_cast<uint32_t>(BytesOf(address))) / kUnit;
  return (g_live[unit / 64] >> (unit % 64) & 1) != 0 ? SmallBlock::kInUse : SmallBlock::kFree;
}

int64_t LargeBytesInUse() { return g_large_bytes; }

int64_t LargeBytesOf(const std::string& text) { return IfLarge(text.capacity()); }

void RunWhenHeapIsFree(void (*action)()) {
  if (!g_is_changing) return action();
  g_waiting_action = action;
}

void GuardMemory() {
  BytesInLibc(nullptr);  // the first call uses dlsym, which must not happen inside of malloc
  g_guarded = true;
  mallopt(M_PERTURB, kFreedByte);
  if (g_heap != nullptr) return;
  void* heap = mmap(nullptr, kHeapBytes, PROT_READ | PROT_WRITE,
                    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (heap == MAP_FAILED) return;
  madvise(heap, kHeapBytes, MADV_NOHUGEPAGE);  // or each short life would begin by clearing 2 MiB
  g_heap = static_cast<char*>(heap);
  g_heap_bytes = kHeapBytes;
}

}  // namespace sim

extern "C" {

void* malloc(size_t bytes) noexcept {
  const sim::Change change;
  void* block = sim::Allocate(bytes, sim::races::g_heap_fill);
  if (block != nullptr) return block;
  block = sim::Count(+1, __libc_malloc(bytes));  // M_PERTURB has filled it with kFreshByte
  if (sim::races::g_refills && block != nullptr) std::memset(block, sim::races::g_heap_fill, bytes);
  return block;
}

void* calloc(size_t count, size_t bytes) noexcept {
  const sim::Change change;
  size_t all = 0;
  const bool overflows = __builtin_mul_overflow(count, bytes, &all);
  void* block = overflows ? nullptr : sim::Allocate(all, 0);
  return block != nullptr ? block : sim::Count(+1, __libc_calloc(count, bytes));
}

void free(void* block) noexcept {
  if (sim::variables::g_recorder != nullptr)
    sim::variables::NoteWrite(block, malloc_usable_size(block));
  if (sim::races::g_checked != nullptr && block != nullptr) sim::races::CheckAlive(block, "frees");
  const sim::Change change;
  sim::ForgetAccesses(block);
  sim::IsOurs(block) ? sim::Free(block) : sim::FreeLarge(sim::Count(-1, block));
}

size_t malloc_usable_size(void* block) noexcept {
  return sim::IsOurs(block) ? sim::BytesOf(block) : sim::BytesInLibc(block);
}

void* realloc(void* block, size_t bytes) noexcept {
  if (block == nullptr) return malloc(bytes);
  if (!sim::IsOurs(block)) {
    const sim::Change change;
    sim::ForgetAccesses(block);
    return sim::Count(+1, __libc_realloc(sim::Count(-1, block), bytes));
  }
  void* moved = malloc(bytes);
  if (moved == nullptr) return nullptr;
  std::memcpy(moved, block, std::min(bytes, sim::BytesOf(block)));
  free(block);
  return moved;
}

}  // extern "C"
#endif
