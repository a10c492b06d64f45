// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/detector.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <map>
#include <utility>

#include "sim/choices.h"
#include "sim/memory.h"
#include "sim/races/assigned_patterns.h"
#include "sim/races/lifetimes.h"
#include "sim/races/shared_statics.h"
#include "sim/races/sites.h"
#include "sim/races/uninitialised.h"
#include "sim/scheduler.h"

namespace sim::races {

// The length of a vector clock. Each fiber owns one slot. If a machine has more fibers, some share
// a slot, and races between those stay hidden.
constexpr size_t kSlots = 64;
// A vector clock: for each slot, the latest logical time that happens before the clock's owner. All
// logical times come from one counter, so a time also identifies its fiber.
using Clock = std::array<int32_t, kSlots>;

struct Life {
  uint32_t id = 0;
  std::array<int, kSlots> users = {};  // the number of fibers in each slot
  size_t last_slot = 0;
  std::map<const void*, Clock> objects = {};  // for each lock or atomic, the join of its releases
};

// The detector's state for one fiber.
struct Actor {
  const Fiber* fiber = nullptr;
  Life* life = nullptr;
  size_t slot = 0;
  int32_t time = 0;
  int32_t time_of_parent = 0;  // the parent's time when it started this fiber
  int ignoring = 0;            // the depth of nested Ignore(+1) calls
  int accesses_left = 0;       // until its next synchronisation
  Clock clock = {};
};

Actor* g_watched = nullptr;
Actor* g_checked = nullptr;
bool g_has_history = false;

namespace {

struct Access {
  int32_t time;
  SiteId site;
  uint8_t bytes;  // a bit for each byte of the word; 0: no access
  uint8_t slot : 7;
  bool is_write : 1;
};

// The shadow of one 8-byte word: the last accesses to it in one incarnation. The cells form a
// direct-mapped cache, so a word evicts any other word with the same index.
struct Cell {
  uint64_t word : 45;
  uint64_t life : 19;
  std::array<Access, 3> accesses;
};

constexpr size_t kCells = size_t{1} << 15;
constexpr uint32_t kLives = 1 << 19;

// The detector samples, because each save of a Raft reads its whole log. Between two
// synchronisations of a fiber, it checks each instruction at most kMostRounds times, and at most
// kMostAccesses accesses in all. A Loop counts the rounds of one instruction.
struct Loop {
  int32_t time;
  int32_t rounds;
};
constexpr size_t kLoops = size_t{1} << 13;
constexpr int32_t kMostRounds = 8;
constexpr int kMostAccesses = 1024;
constexpr int64_t kChecksOfALongRun = 300'000;
constexpr size_t kNearWords = 64;

Cell g_cells[kCells];
Loop g_loops[kLoops];                    // by the address of the code
uint16_t g_cells_near[size_t{1} << 19];  // the number of used cells for each block of kNearWords
int64_t g_checks = 0;
int32_t g_time = 0;
Actor* g_running = nullptr;  // also while it is ignored

// Recomputes the two globals that the access hooks test.
void UpdateHookState() {
  const bool is_seen = g_running != nullptr && g_running->ignoring == 0;
  Actor* const seen = is_seen ? g_running : nullptr;
  const bool has_budget = is_seen && seen->accesses_left > 0;
  g_watched = has_budget ? seen : nullptr;
  g_checked = seen;
}

// Advances the fiber's logical time after a synchronisation, and renews its budget of checked
// accesses.
void Tick(Actor* actor) {
  actor->clock[actor->slot] = actor->time = ++g_time;
  // A long run executes the same code again and again, so only one in eight of its later critical
  // sections is checked. Code that holds no lock is the likelier culprit, and is always checked.
  const bool is_sampled = g_checks > kChecksOfALongRun && !actor->fiber->held.empty();
  const bool is_skipped = is_sampled && Mix(static_cast<uint64_t>(g_time), 0) % 8 != 0;
  actor->accesses_left = is_skipped ? 0 : kMostAccesses;
  UpdateHookState();
}

// These counts let Forget skip the parts of a large block that have no shadow.
uint16_t& CellsNear(uintptr_t word) {
  return g_cells_near[word / kNearWords % std::size(g_cells_near)];
}

void Clear(Cell* cell) {
  if (cell->word != 0) --CellsNear(cell->word);
  cell->word = 0;
}

void Join(const Clock& from, Clock* into) {
  const Clock known = from;  // a copy cannot overlap, so the compiler uses vector instructions
  for (size_t slot = 0; slot < kSlots; ++slot) (*into)[slot] = std::max((*into)[slot], known[slot]);
}

// A fiber that reuses a slot seems to happen after the slot's last owner, which hides their races.
// So slots are handed out round-robin, to delay each reuse.
size_t TakeSlot(Life* life) {
  for (size_t tries = 0; tries <= kSlots; ++tries) {
    life->last_slot = (life->last_slot + 1) % kSlots;
    if (life->users[life->last_slot] == 0) break;
  }
  ++life->users[life->last_slot];
  return life->last_slot;
}

// Reports each earlier access in the cell that races with this one, and then stores this access in
// the cell.
void Check(const Actor& self, Access now, Cell* cell) {
  ++g_checks;
  Access* place = nullptr;
  for (Access& old : cell->accesses) {
    const bool is_ordered = old.time <= self.clock[old.slot];
    const bool overlaps = (old.bytes & now.bytes) != 0;
    const bool has_write = now.is_write || old.is_write;
    const bool conflicts = overlaps && has_write;
    if (conflicts && !is_ordered) {
      const uintptr_t byte =
          cell->word * 8 + std::countr_zero(static_cast<uint8_t>(old.bytes & now.bytes));
      Report({old.site, old.is_write}, {now.site, now.is_write},
             reinterpret_cast<const void*>(byte));
      old.bytes = 0;
    }
    // Whatever would race with the old access now races with this one, unless a read follows a write.
    const bool is_as_strong = now.is_write || !old.is_write;
    if (is_ordered && is_as_strong) old.bytes &= static_cast<uint8_t>(~now.bytes);
    if (old.bytes == 0) place = &old;
  }
  // If the cell is full, the oldest read is evicted first, because a write can race with more
  // accesses.
  const auto worth = [](const Access& old) { return std::pair(bool{old.is_write}, old.time); };
  if (place == nullptr) place = &*std::ranges::min_element(cell->accesses, {}, worth);
  *place = now;
}

// Checks the part of an access that lies in one word. `bytes` is a mask. A site costs a backtrace,
// so `*site` stays 0 until some word of the access has to be stored.
void TouchWord(const Actor& self, uintptr_t word, uint8_t bytes, bool is_write, SiteId* site) {
  Cell& cell = g_cells[word % kCells];
  const bool is_known = cell.word == word && cell.life == self.life->id;
  // Most accesses go to the fiber's own stack, which is seldom shared. So a word of that stack gets
  // a shadow only when another fiber touches it.
  const bool is_on_own_stack =
      word * 8 - reinterpret_cast<uintptr_t>(self.fiber->stack) < StackBytes();
  if (!is_known && is_on_own_stack) return;
  if (!is_known) {
    Clear(&cell);
    cell = {.word = word, .life = self.life->id, .accesses = {}};
    ++CellsNear(word);
  }
  for (const Access& old : cell.accesses) {
    const bool is_as_strong = old.is_write || !is_write;
    const bool covers_access = (old.bytes & bytes) == bytes && is_as_strong;
    if (old.time == self.time && covers_access) return;  // checked since the last synchronisation
  }
  if (*site == 0) *site = SiteHere(*self.fiber);
  const auto slot = static_cast<uint8_t>(self.slot);
  Check(self,
        {.time = self.time, .site = *site, .bytes = bytes, .slot = slot, .is_write = is_write},
        &cell);
}

}  // namespace

Life* BeginLife() {
  static uint32_t lives = 0;
  g_has_history = true;
  return new Life{.id = ++lives % kLives};
}

void EndLife(Life* life) { delete life; }

void Start(Fiber* fiber, const Fiber* parent, Life* life) {
  if (g_has_history) NoteStart(fiber, parent);
  if (life == nullptr) {
    if (fiber->actor != nullptr) fiber->actor->life = nullptr;
    return;
  }
  if (fiber->actor == nullptr) fiber->actor = new Actor;
  *fiber->actor = {.fiber = fiber, .life = life, .slot = TakeSlot(life)};
  if (parent != nullptr) {
    fiber->actor->clock = parent->actor->clock;
    fiber->actor->time_of_parent = parent->actor->time;
    Tick(parent->actor);
  }
  Tick(fiber->actor);
}

void Finish(Fiber* fiber) {
  if (g_running == nullptr) return;
  NoteEnd(fiber);
  if (IsStackShared(*fiber)) Forget(fiber->stack, StackBytes());
  --g_running->life->users[g_running->slot];
  fiber->actor->life = nullptr;
  Enter(nullptr);
}

void Enter(const Fiber* fiber) {
  Actor* const actor = fiber != nullptr ? fiber->actor : nullptr;
  g_running = actor != nullptr && actor->life != nullptr ? actor : nullptr;
  if (g_has_history) UpdateHookState();
}

void Ignore(int step) {
  if (!g_has_history) return;
  if (g_running != nullptr) g_running->ignoring += step;
  UpdateHookState();
}

bool IsWatchedFiber() { return g_running != nullptr; }

bool HasNewsOf(const Fiber& parent) {
  return g_running->clock[parent.actor->slot] != g_running->time_of_parent;
}

void Touch(const void* address, size_t bytes, bool is_write, const void* code) {
  if (g_refills)
    return TrackAssignments(address, bytes, is_write);  // the first run has had the checks
  if (g_looks_closely && bytes > 0) {
    CheckAlive(address, is_write ? "writes" : "reads");
    NoteIfStatic(address, is_write);
  } else if (bytes > 0 && *static_cast<const uint8_t*>(address) == kFreedByte) {
    // A block in quarantine has this pattern, so no use of it depends on the sampling below.
    CheckAlive(address, is_write ? "writes" : "reads");
  }
  if (g_watched == nullptr) return;
  if (--g_watched->accesses_left == 0) return UpdateHookState();
  Loop& loop = g_loops[reinterpret_cast<uintptr_t>(code) % kLoops];
  if (loop.time != g_watched->time) loop = {.time = g_watched->time, .rounds = 0};
  if (loop.rounds == kMostRounds) return;
  ++loop.rounds;
  if (!g_looks_closely && bytes > 0) CheckAlive(address, is_write ? "writes" : "reads");
  SiteId site = 0;
  // Of a large access, such as a memcpy, only the first bytes are checked: a race on the block
  // nearly always includes them.
  constexpr size_t kMostBytes = 128;
  auto at = reinterpret_cast<uintptr_t>(address);
  const uintptr_t end = at + std::min(bytes, kMostBytes);
  while (at < end) {
    const uintptr_t word = at / 8;
    const uintptr_t count = std::min(end, (word + 1) * 8) - at;
    const auto mask = static_cast<uint8_t>(((1U << count) - 1) << (at % 8));
    TouchWord(*g_watched, word, mask, is_write, &site);
    at += count;
  }
}

void Forget(const void* block, size_t bytes) {
  if (g_refills) return InspectLastWrite();
  const uintptr_t first = reinterpret_cast<uintptr_t>(block) / 8;
  const uintptr_t end = first + (bytes + 7) / 8;
  for (uintptr_t near = first - first % kNearWords; near < end; near += kNearWords) {
    const uint16_t& count = CellsNear(near);
    for (uintptr_t word = std::max(near, first);
         count > 0 && word < std::min(near + kNearWords, end); ++word) {
      if (g_cells[word % kCells].word == word) Clear(&g_cells[word % kCells]);
    }
  }
}

void Release(const void* object) {
  if (g_running == nullptr) return;
  Join(g_running->clock, &g_running->life->objects[object]);
  Tick(g_running);
}

void Acquire(const void* object) {
  if (g_running == nullptr) return;
  Join(g_running->life->objects[object], &g_running->clock);
  Tick(g_running);
}

Uninstrumented::Uninstrumented() { Ignore(+1); }
Uninstrumented::~Uninstrumented() { Ignore(-1); }

Section::Section(const void* object) : object_(object) {
  CheckObject(object_);
  Acquire(object_);
  Release(object_);
}

Section::~Section() {
  Acquire(object_);
  Release(object_);
}

}  // namespace sim::races
