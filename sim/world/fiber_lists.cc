// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/fiber_lists.h"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr Nanos kLongFiberWait = 1'000'000'000;

// Such a wait is normal, like that of the test's service for the next entry. A description without
// times ends with the place of the wait.
bool WaitsInGivenFile(const std::string& untimed) {
  return IsInGivenFile(untimed.substr(untimed.rfind(' ') + 1));
}

std::vector<NodeId> AccusedNodes(const World& world, const Diagnosis& diagnosis) {
  std::vector<NodeId> nodes = diagnosis.servers;
  if (nodes.empty()) {
    nodes.resize(static_cast<size_t>(world.node_count()));
    std::iota(nodes.begin(), nodes.end(), 0);
  }
  std::erase_if(nodes, [&world](NodeId node) {
    const bool exists = node >= 0 && node < world.node_count();
    return !exists || !world.up(node);
  });
  return nodes;
}

}  // namespace

std::vector<std::string> LongLockWaits(World& world) {
  std::vector<std::string> lines;
  for (NodeId node = 0; node < world.node_count(); ++node) {
    if (!world.up(node)) continue;
    for (const std::string& line : world.DescribeFibers(node, kLongFiberWait)) {
      if (absl::StrContains(line, kWaitsForMutex))
        lines.push_back(absl::StrCat("n", node, ": ", line));
    }
  }
  return lines;
}

std::vector<std::string> DistinctWaits(const std::vector<std::string>& fibers, std::string told) {
  std::vector<std::string> lines;
  for (const std::string& fiber : fibers) {
    const size_t place = fiber.find(", at ");
    if (place == fiber.npos) continue;  // it can run
    const std::string untimed = fiber.substr(0, fiber.find(", for ", place));
    if (WaitsInGivenFile(untimed) || absl::StrContains(told, untimed.substr(place) + ",")) continue;
    const size_t holder = std::min(fiber.find("; ", place), fiber.size());
    lines.push_back(absl::StrContains(told, fiber.substr(holder)) ? fiber.substr(0, holder)
                                                                  : fiber);
    told += fiber;
  }
  return lines;
}

std::vector<std::string> FibersToBlame(World& world, const Diagnosis& diagnosis) {
  constexpr size_t kMostPlaces = 5;
  const std::string told = absl::StrJoin(diagnosis.seen, " ");
  std::set<std::string> places;
  std::vector<std::string> lines;
  for (const NodeId node : AccusedNodes(world, diagnosis)) {
    std::vector<std::string> oldest_first;
    // Both lists begin with the longest waits, so they have the same fiber at the same position.
    const std::vector<std::string> fibers = world.DescribeFibers(node, kLongFiberWait);
    const std::vector<std::string> untimed = world.DescribeFibers(node, kWithoutTimes);
    for (size_t i = 0; i < std::min(fibers.size(), untimed.size()); ++i) {
      const std::string& fiber = fibers[i];
      const std::string& place = untimed[i];
      if (WaitsInGivenFile(place)) continue;
      const bool is_shown_elsewhere =
          absl::StrContains(fiber, kWaitsForMutex) || absl::StrContains(told, place);
      if (!is_shown_elsewhere && places.insert(place).second)
        oldest_first.push_back(absl::StrCat(world.evidence().NameOf(node), ": ", fiber));
    }
    // The oldest waits are mostly those of idle fibers, such as an applier without entries.
    lines.insert(lines.end(), oldest_first.rbegin(), oldest_first.rend());
  }
  lines.resize(std::min(lines.size(), kMostPlaces));
  return lines;
}

}  // namespace sim
