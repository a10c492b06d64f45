// Part of Raftlab, under the MIT License (see LICENSE).
//
// A course may change some limits, and turn some budgets off (docs/rules.md). Each file rules.h
// lists these rules after its table:
//
//   inline const Adjustable kAdjustable[] = {
//       {kElection, {{absl::Seconds(2), absl::Seconds(15)}}},
//       {kFewSyncs, {{}, {1, 40}}, Off{"LogSA.FewSyncs"}},
//   };
//
// An entry has a range for each limit that may change, and `{}` or nothing for the others. Within
// that range, each test must still demand what the rule says, and its advice must stay true. A limit
// that sizes a test's scenario, or that protects the judge, gets no range.
//
// Before main(), the entry overwrites the rule's limits with those of the course, so prebuilt tests
// follow any course. The rule's row is therefore `constinit` instead of `constexpr`, and the compiler
// rejects a constant that would keep Raftlab's value.
//
// handout/course/limits.py reads the list and checks course.toml against it, so an entry has only
// literals.

#ifndef RAFTLAB_SIM_WORLD_ADJUSTABLE_H_
#define RAFTLAB_SIM_WORLD_ADJUSTABLE_H_

#include <initializer_list>
#include <optional>
#include <string_view>

#include "sim/rule.h"

namespace sim {

// This environment variable holds the field `limits` of course.json.
inline constexpr char kLimitsVariable[] = "RAFTLAB_LIMITS";

// A course may turn the budget off. Its shared checks are then excused, and each limit with a range
// becomes so large that no run reaches it. Any other check must ask IsOff().
struct Off {
  // The tests that check nothing but budgets, separated by spaces. A course drops such a test if all
  // budgets that name it are off.
  std::string_view tests = {};
};

class Adjustable {
 public:
  struct Range {
    Limit least;
    Limit most;
  };

  Adjustable(Rule& rule, std::initializer_list<Range> ranges, std::optional<Off> off = {});
};

bool IsOff(const Rule& budget);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_ADJUSTABLE_H_
