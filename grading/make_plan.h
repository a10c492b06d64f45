// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_GRADING_MAKE_PLAN_H_
#define RAFTLAB_GRADING_MAKE_PLAN_H_

#include <string>

#include "absl/status/status.h"
#include "grading/commands.h"
#include "grading/grade_one.h"
#include "grading/term/store.h"

namespace grading {

// Checks all options and the machine, before anything is graded. `all` has all stages and tests.
absl::Status MakePlan(const GradeOptions& options, const Site& site, const Catalog& all,
                      GradingPlan* plan);

// Seeds A..B are used as given. Other seeds come from a key, so that nobody knows them before. A
// missing key is made in the folder of the grades. The store's settings receive the facts about the
// seeds. A stage whose stored runs have the seeds of the course key itself keeps them.
absl::Status ReadKey(const GradeOptions& options, GradingPlan* plan, Store* store);

// A digest of the judge and the compiler. It must be the same on all machines that grade a class.
std::string VersionOf(const GradingPlan& plan);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MAKE_PLAN_H_
