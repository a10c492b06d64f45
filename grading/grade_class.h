// Part of Raftlab, under the MIT License (see LICENSE).
//
// Grades many submissions, several at the same time. Each submission has its own process, so that
// its problems do not affect the others.

#ifndef RAFTLAB_GRADING_GRADE_CLASS_H_
#define RAFTLAB_GRADING_GRADE_CLASS_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/class_progress.h"
#include "grading/grade_one.h"

namespace grading {

struct GradedClass {
  std::set<std::string> kept;  // the submissions that needed no run
  Remarks remarks;             // about stored files that could not be graded again
  bool has_fault = false;      // the framework or the machine was the cause of such a remark
};

// `shares` has the jobs of each submission that is being graded, in the order of their starts. Returns them
// with the rest of all `jobs` spread evenly. REQUIRES: there is a share.
std::vector<int> GrowShares(std::vector<int> shares, int jobs);

// Grades all submissions with `jobs` compilers or runs at a time, and stores each result in `out` as soon
// as it is known. Prints the progress and the points to standard error. Returns Cancelled after an
// interrupt. Otherwise every new submission gets results, even if they only report a framework fault.
// A submission may also be a stored one (regrade.h).
absl::StatusOr<GradedClass> GradeClass(const GradingPlan& plan,
                                       const std::vector<SubmissionPath>& submissions, int jobs,
                                       const std::string& out, const Site& site,
                                       const Sandbox& sandbox, ClassProgress* progress);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADE_CLASS_H_
