// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_GRADING_MAKE_PLAN_H_
#define RAFTLAB_GRADING_MAKE_PLAN_H_

#include <string>

#include "absl/status/status.h"
#include "grading/commands.h"
#include "grading/grade_one.h"

namespace grading {

// Checks all options and the machine, before anything is graded. `all` has all stages and tests.
// REQUIRES: `options.chosen` is filled in.
absl::Status MakePlan(const GradeOptions& options, const Site& site, const Catalog& all,
                      GradingPlan* plan);

// A digest of the judge and the compiler. It must be the same on all machines that grade a class.
std::string VersionOf(const GradingPlan& plan);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MAKE_PLAN_H_
