// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/way.h"

#include <algorithm>
#include <iterator>

namespace grading {

std::optional<Way> ParseWay(std::string_view name) {
  const auto* const found = std::ranges::find(kWayNames, name);
  if (found == std::end(kWayNames)) return std::nullopt;
  return static_cast<Way>(found - kWayNames);
}

Way WayOf(const Countings& countings, std::string_view stage) {
  const auto found = std::ranges::find(countings, stage, &Counting::stage);
  return found == countings.end() ? Way::kByShare : found->way;
}

}  // namespace grading
