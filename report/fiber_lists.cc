// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/fiber_lists.h"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <set>

#include "absl/strings/str_cat.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr Nanos kLongFiberWait = 1'000'000'000;

// A wait in a given file is normal, like that of the test's service for the next entry.
bool WaitsInOwnCode(const FiberWait& wait) {
  return !wait.self.place.empty() && !IsInGivenFile(wait.self.place);
}

std::string LineOfWait(World& world, const FiberWait& wait) {
  const std::string machine = wait.node == kJudge ? "test" : world.evidence().NameOf(wait.node);
  return absl::StrCat(machine, ": ", wait.Describe());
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

std::vector<std::string> StuckFibers(World& world, const Failure& failure) {
  std::vector<FiberWait> waits = failure.waits;
  for (NodeId node = 0; node < world.node_count(); ++node) {
    if (failure.verdict == Verdict::kDeadlock || !world.up(node)) continue;
    for (const FiberWait& wait : world.Waits(node, kLongFiberWait)) {
      if (wait.self.waits == WaitKind::kMutex) waits.push_back(wait);
    }
  }
  std::set<std::string> told;
  std::set<std::string> told_locks(failure.places.begin(), failure.places.end());
  std::vector<std::string> lines;
  for (FiberWait& wait : waits) {
    if (!WaitsInOwnCode(wait) || !told.insert(wait.self.place).second) continue;
    if (!told_locks.insert(wait.held_at).second) wait.held_at.clear();
    lines.push_back(LineOfWait(world, wait));
  }
  return lines;
}

std::vector<std::string> FibersToBlame(World& world, const Diagnosis& diagnosis) {
  constexpr size_t kMostPlaces = 5;
  std::set<std::string> told(diagnosis.told_waits.begin(), diagnosis.told_waits.end());
  std::vector<std::string> lines;
  for (const NodeId node : AccusedNodes(world, diagnosis)) {
    std::vector<std::string> oldest_first;
    for (const FiberWait& wait : world.Waits(node, kLongFiberWait)) {
      const bool is_other = WaitsInOwnCode(wait) && wait.self.waits != WaitKind::kMutex;
      if (is_other && told.insert(wait.self.place).second)
        oldest_first.push_back(LineOfWait(world, wait));
    }
    // The oldest waits are mostly those of idle fibers, such as an applier without entries.
    lines.insert(lines.end(), oldest_first.rbegin(), oldest_first.rend());
  }
  lines.resize(std::min(lines.size(), kMostPlaces));
  return lines;
}

}  // namespace sim
