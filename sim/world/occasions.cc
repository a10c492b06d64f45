// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/occasions.h"

#include <algorithm>
#include <string>

#include "sim/world/excuses.h"

namespace sim {
namespace {

// Each run is a process of its own.
std::vector<Occasions>& OccasionsOfRun() {
  static auto* const occasions = new std::vector<Occasions>;
  return *occasions;
}

}  // namespace

void CountOccasion(const Rule& task, bool is_done) {
  if (!task.is_own_work || !IsOfThisStage(task)) return;
  std::vector<Occasions>& all = OccasionsOfRun();
  auto counted = std::ranges::find(all, task.id, &Occasions::rule);
  if (counted == all.end()) counted = all.insert(counted, {.rule = std::string(task.id)});
  ++counted->needed;
  if (is_done) ++counted->done;
}

const std::vector<Occasions>& CountedOccasions() { return OccasionsOfRun(); }

}  // namespace sim
