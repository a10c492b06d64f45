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
  std::vector<sim::FiberWait> waits = world.Waits(node, kLongWait);
  std::erase_if(waits,
                [&](const sim::FiberWait& it) { return !it.self.fiber.starts_with(handler); });
  waits.resize(std::min(waits.size(), handler.empty() ? kMostFibers : 1));
  for (const sim::FiberWait& wait : waits) {
    diagnosis->seen.push_back(absl::StrFormat("On n%d, %s.", node, wait.Describe()));
    diagnosis->told_waits.push_back(wait.self.place);
  }
}

}  // namespace tests
