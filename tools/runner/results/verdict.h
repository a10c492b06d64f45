// Part of Raftlab, under the MIT License (see LICENSE).
//
// The effect of a verdict on the points.

#ifndef RAFTLAB_RUNNER_RESULTS_VERDICT_H_
#define RAFTLAB_RUNNER_RESULTS_VERDICT_H_

#include "sim/verdict.h"

namespace runner {

using sim::Verdict;
using sim::VerdictFromName;
using sim::VerdictName;

// Does this run count against the submission? Skips and framework faults do not.
constexpr bool IsFailure(Verdict verdict) {
  return verdict != Verdict::kPass && verdict != Verdict::kSkip &&
         verdict != Verdict::kFrameworkFault;
}

constexpr bool IsLeftOut(Verdict verdict) {
  return verdict == Verdict::kSkip || verdict == Verdict::kFrameworkFault;
}

// Wrong answers, in contrast to missing answers. They limit a test's points (points.h).
constexpr bool IsWrongAnswer(Verdict verdict) {
  return verdict == Verdict::kSafety || verdict == Verdict::kLinearizability;
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_VERDICT_H_
