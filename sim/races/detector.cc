// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/detector.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <utility>

#include "sim/choices.h"
#include "sim/races/assigned_patterns.h"
#include "sim/races/lifetimes.h"
#include "sim/races/shared_statics.h"
#include "sim/races/sites.h"
#include "sim/races/uninitialised.h"
#include "sim/scheduler.h"

namespace sim::races {

// Fibers share a slot if there are more of them.
constexpr size_t kSlots = 64;
// For each slot, the latest time that is known to be in the past. All times come from one counter.
using Clock = std::array<int32_t, kSlots>;

struct Life {
  uint32_t id = 0;
  std::array<int, kSlots> users = {};
  size_t last_slot = 0;
  std::map<const void*, Clock> objects = {};
};

struct Actor {
  const Fiber* fiber = nullptr;
  Life* life = nullptr;
  size_t slot = 0;
  int32_t time = 0;
  int32_t time_of_parent = 0;  // at its start
  int ignoring = 0;
  int accesses_left = 0;  // until its next synchronisation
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

// The last accesses to one word of memory, in one life.
struct Cell {
  uint64_t word : 45;
  uint64_t life : 19;
  std::array<Access, 3> accesses;
};

constexpr size_t kCells = size_t{1} << 15;
constexpr uint32_t kLives = 1 << 19;

// Each save of a Raft reads its whole log. So between two synchronisations, the first rounds of a loop
// stand for the others, and the first accesses for all later ones.
struct Loop {
  int32_t time;
  int32_t rounds;
};
constexpr size_t kLoops = size_t{1} << 13;
constexpr int32_t kMostRounds = 8;
constexpr int kMostAccesses = 1024;
constexpr int64_t kChecksWithoutRest = 300'000;
constexpr size_t kNearWords = 64;

Cell g_cells[kCells];
Loop g_loops[kLoops];                    // by the address of the code
uint16_t g_cells_near[size_t{1} << 19];  // the number of used cells for each block of kNearWords
int64_t g_checks = 0;
int32_t g_time = 0;
Actor* g_running = nullptr;  // also while it is ignored

void Tick(Actor* actor) {
  actor->clock[actor->slot] = actor->time = ++g_time;
  // A long run repeats itself. So most of its later critical sections are left out.
  const bool rests = g_checks > kChecksWithoutRest && !actor->fiber->held.empty() &&
                     Mix(static_cast<uint64_t>(g_time), 0) % 8 != 0;
  actor->accesses_left = rests ? 0 : kMostAccesses;
  Ignore(0);
}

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

// A slot's new user seems to come after its last user. So a slot rests as long as possible.
size_t TakeSlot(Life* life) {
  for (size_t tries = 0; tries <= kSlots; ++tries) {
    life->last_slot = (life->last_slot + 1) % kSlots;
    if (life->users[life->last_slot] == 0) break;
  }
  ++life->users[life->last_slot];
  return life->last_slot;
}

// Compares the access with the cell's earlier ones, and takes the place of one of them.
void Check(const Actor& self, Access now, Cell* cell) {
  ++g_checks;
  Access* place = nullptr;
  for (Access& old : cell->accesses) {
    const bool is_ordered = old.time <= self.clock[old.slot];
    if ((old.bytes & now.bytes) != 0 && (now.is_write || old.is_write) && !is_ordered) {
      Report({old.site, old.is_write}, {now.site, now.is_write});
      old.bytes = 0;
    }
    if (is_ordered && (now.is_write || !old.is_write))
      old.bytes &= static_cast<uint8_t>(~now.bytes);
    if (old.bytes == 0) place = &old;
  }
  // A write races with more accesses than a read does, so an old read goes first.
  const auto worth = [](const Access& old) { return std::pair(bool{old.is_write}, old.time); };
  *(place != nullptr ? place : &*std::ranges::min_element(cell->accesses, {}, worth)) = now;
}

// `site` is 0 until a word of the access needs it.
void TouchWord(const Actor& self, uintptr_t word, uint8_t bytes, bool is_write, SiteId* site) {
  Cell& cell = g_cells[word % kCells];
  const bool is_known = cell.word == word && cell.life == self.life->id;
  // Most accesses are to the fiber's own variables. They count only after another fiber's access.
  if (!is_known && word * 8 - reinterpret_cast<uintptr_t>(self.fiber->stack) < StackBytes()) return;
  if (!is_known) {
    Clear(&cell);
    cell = {.word = word, .life = self.life->id, .accesses = {}};
    ++CellsNear(word);
  }
  for (const Access& old : cell.accesses) {
    if (old.time == self.time && (old.bytes & bytes) == bytes && (old.is_write || !is_write))
      return;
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
  Ignore(0);
}

void Ignore(int step) {
  if (!g_has_history) return;
  if (g_running != nullptr) g_running->ignoring += step;
  const bool is_seen = g_running != nullptr && g_running->ignoring == 0;
  g_watched = is_seen && g_running->accesses_left > 0 ? g_running : nullptr;
  const bool checks_each_access = g_looks_closely || g_refills;
  g_checked = is_seen && checks_each_access ? g_running : g_watched;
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
  }
  if (g_watched == nullptr) return;
  if (--g_watched->accesses_left == 0) return Ignore(0);
  Loop& loop = g_loops[reinterpret_cast<uintptr_t>(code) % kLoops];
  if (loop.time != g_watched->time) loop = {.time = g_watched->time, .rounds = 0};
  if (loop.rounds == kMostRounds) return;
  ++loop.rounds;
  if (!g_looks_closely && bytes > 0) CheckAlive(address, is_write ? "writes" : "reads");
  SiteId site = 0;
  // Of a large block, the beginning stands for the rest.
  constexpr size_t kMostBytes = 128;
  auto at = reinterpret_cast<uintptr_t>(address);
  for (const uintptr_t end = at + std::min(bytes, kMostBytes); at < end; at = (at | 7) + 1) {
    const uintptr_t count = std::min(end, (at | 7) + 1) - at;
    TouchWord(*g_watched, at / 8, static_cast<uint8_t>(((1U << count) - 1) << (at % 8)), is_write,
              &site);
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

Unwatched::Unwatched() { Ignore(+1); }
Unwatched::~Unwatched() { Ignore(-1); }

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
