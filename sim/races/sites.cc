// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/sites.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/choices.h"
#include "sim/machine.h"
#include "sim/origin.h"
#include "sim/variable_hooks.h"

namespace sim::races {
namespace {

struct Site {
  std::string fiber;
  Trail trail = {};
  const void* started_by = nullptr;
  std::vector<HeldLock> held = {};
  int native_locks = 0;
};

// A hash table with open addressing. Site 0 stands for all that have found no room, and is in no report.
constexpr size_t kPlaces = size_t{1} << 15;
constexpr size_t kMostTries = 32;
struct TablePlace {
  uint64_t hash;
  const Site* site;
} g_sites[kPlaces];

uint64_t HashOf(const Fiber& self, const Trail& trail) {
  constexpr uint64_t kOdd = 0x9e3779b97f4a7c15;
  uint64_t hash = reinterpret_cast<uintptr_t>(self.started_by) + self.name.size() * kOdd +
                  static_cast<uint64_t>(self.native_locks);
  for (const void* address : trail) hash = hash * 31 + reinterpret_cast<uintptr_t>(address);
  for (const HeldLock& held : self.held)
    hash = hash * kOdd + static_cast<uint64_t>(held.place.line) +
           reinterpret_cast<uintptr_t>(held.place.file);
  return Mix(hash, 0);
}

const Site& SiteOf(SiteId id) { return *g_sites[id].site; }

std::string LocksOf(const Site& site) {
  std::vector<std::string> locks;
  if (site.native_locks > 0) locks.emplace_back("a lock of the C++ library");
  for (const HeldLock& held : site.held) {
    const char* const kind =
        held.is_shared ? "only a shared lock, taken at " : "the mutex locked at ";
    locks.push_back(held.place.line == 0 ? "a sim::Mutex" : kind + held.place.ToString());
  }
  return locks.empty() ? "no lock" : absl::StrJoin(locks, " and ");
}

// Only a run that records variables knows their names.
std::string VariableAt(const void* address) {
  if (variables::g_recorder == nullptr) return "";
  const NodeId node = Machine::Current()->id();
  return std::string(variables::RecorderCall()->LeafAt(node, address).path);
}

Origin OriginOfSide(Side side, const std::string& variable) {
  const Site& site = SiteOf(side.site);
  Origin origin = OriginOf(site.fiber, site.trail, site.started_by);
  origin.note = absl::StrCat(side.is_write ? "writes" : "reads", variable.empty() ? "" : " ",
                             variable, ", and holds ", LocksOf(site));
  return origin;
}

}  // namespace

SiteId SiteHere(const Fiber& self) {
  const Trail trail = TrailOf(self);
  const uint64_t hash = HashOf(self, trail);
  for (size_t tries = 0; tries < kMostTries; ++tries) {
    const auto id = static_cast<SiteId>(1 + (hash + tries) % (kPlaces - 1));
    if (g_sites[id].site == nullptr) {
      const Uninstrumented unwatched;
      g_sites[id] = {hash,
                     new Site{self.name, trail, self.started_by, self.held, self.native_locks}};
    }
    if (g_sites[id].hash == hash) return id;
  }
  return 0;
}

void Report(Side earlier, Side later, const void* address) {
  if (earlier.site == 0 || later.site == 0) return;
  const Uninstrumented unwatched;
  // One missing lock makes many pairs of accesses race. To report that mistake once, races are
  // deduplicated by the fiber that holds fewer locks, which is the likely culprit.
  const auto blame = [](Side side) {
    const Site& site = SiteOf(side.site);
    return std::tuple(site.held.size(), site.native_locks, site.fiber, site.started_by);
  };
  const Side blamed = blame(earlier) < blame(later) ? earlier : later;
  static auto* const reported = new std::set<decltype(blame(blamed))>;
  if (!reported->insert(blame(blamed)).second) return;
  const std::string variable = VariableAt(address);
  const Origin culprit = OriginOfSide(blamed, variable);
  Machine::Current()->Emit(
      {.kind = Output::Kind::kRace,
       .bytes = absl::StrCat(culprit.fiber, " ", culprit.start.offset),
       .origins = {OriginOfSide(earlier, variable), OriginOfSide(later, variable)}});
}

}  // namespace sim::races
