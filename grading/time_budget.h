// Part of Raftlab, under the MIT License (see LICENSE).
//
// The real time that --budget gives to one submission, for all its builds and runs (docs/points.md).

#ifndef RAFTLAB_GRADING_TIME_BUDGET_H_
#define RAFTLAB_GRADING_TIME_BUDGET_H_

#include "absl/time/time.h"

namespace grading {

struct TimeBudget {
  // The overtime is for the first seeds, because fewer prove too little.
  static constexpr double kWithOvertime = 1.3;

  bool is_limited() const { return length != absl::InfiniteDuration(); }
  absl::Time end() const { return start + length; }
  // At this time, all builds and runs are stopped.
  absl::Time deadline() const { return start + kWithOvertime * length; }

  absl::Duration length = absl::InfiniteDuration();
  absl::Time start;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_TIME_BUDGET_H_
