// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/waits.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"

namespace tests {

void AddWaits(sim::World& world, sim::NodeId node, sim::Diagnosis* diagnosis,
              const std::string& handler) {
  constexpr sim::Nanos kLongWait = 1'500'000'000;
  constexpr size_t kMostFibers = 5;
  if (!world.up(node)) return;
  std::vector<std::string> fibers = world.DescribeFibers(node, kLongWait);
  std::erase_if(fibers,
                [&](const std::string& fiber) { return !fiber.starts_with("\"" + handler); });
  fibers.resize(std::min(fibers.size(), handler.empty() ? kMostFibers : 1));
  for (const std::string& fiber : fibers)
    diagnosis->seen.push_back(absl::StrFormat("On n%d, %s.", node, fiber));
}

}  // namespace tests
