// Part of Raftlab, under the MIT License (see LICENSE).
//
// The ways of counting points (docs/points.md). A stage keeps the way that it has begun with, so
// the ways of earlier releases stay.

#ifndef RAFTLAB_RUNNER_RESULTS_WAY_H_
#define RAFTLAB_RUNNER_RESULTS_WAY_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "runner/results/results.h"

namespace grading {

enum class Way { kByShare, kByMistake, kStrict };

// In the order of the enum.
inline constexpr std::string_view kWayNames[] = {"by-share", "by-mistake", "strict"};
inline std::string WayName(Way way) { return std::string(kWayNames[static_cast<size_t>(way)]); }
std::optional<Way> ParseWay(std::string_view name);

struct Counting {
  std::string stage;
  Way way = Way::kByShare;

  bool operator==(const Counting&) const = default;
};
BOOST_DESCRIBE_STRUCT(Counting, (), (stage, way))

// A stage that is not in the list is counted by share.
using Countings = std::vector<Counting>;
Way WayOf(const Countings& countings, std::string_view stage);

}  // namespace grading

template <>
struct labgob::EnumNames<grading::Way> {
  static constexpr const auto& names = grading::kWayNames;
};

#endif  // RAFTLAB_RUNNER_RESULTS_WAY_H_
