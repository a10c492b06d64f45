// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/fiber_lists.h"

#include <algorithm>
#include <cstddef>
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace sim {

std::vector<std::string> LongLockWaits(World& world) {
  constexpr Nanos kLongLockWait = 1'000'000'000;
  std::vector<std::string> lines;
  for (NodeId node = 0; node < world.node_count(); ++node) {
    if (!world.up(node)) continue;
    for (const std::string& line : world.DescribeFibers(node, kLongLockWait)) {
      if (absl::StrContains(line, kWaitsForMutex))
        lines.push_back(absl::StrCat("n", node, ": ", line));
    }
  }
  return lines;
}

std::vector<std::string> FibersToBlame(World& world, const Diagnosis& diagnosis) {
  constexpr size_t kMostPlaces = 10;
  const NodeId node = diagnosis.servers.empty() ? kJudge : diagnosis.servers.front();
  if (node < 0 || node >= world.node_count() || !world.up(node)) return {};
  std::vector<std::string> lines;
  std::vector<int> others;
  std::map<std::string, size_t> line_of;  // by the text before the time
  for (const std::string& fiber : world.DescribeFibers(node)) {
    const auto [known, is_new] =
        line_of.emplace(fiber.substr(0, fiber.find(", for ")), lines.size());
    if (is_new) {
      lines.push_back(fiber);
      others.push_back(0);
    } else {
      ++others[known->second];
    }
  }
  lines.resize(std::min(lines.size(), kMostPlaces));
  for (size_t i = 0; i < lines.size(); ++i) {
    if (others[i] > 0) absl::StrAppend(&lines[i], " (and ", others[i], " like it)");
  }
  return lines;
}

}  // namespace sim
