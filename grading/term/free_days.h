// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shares a student's free days among the assignments. The earliest deadline gets them first. But a
// further attempt at a stage gets them only if the total gains by it, so it never lowers the total.
//
// The stages of one assignment use the same days: the assignment is charged for its latest stage.

#ifndef RAFTLAB_GRADING_TERM_FREE_DAYS_H_
#define RAFTLAB_GRADING_TERM_FREE_DAYS_H_

#include <vector>

#include "grading/term/choice.h"

namespace grading {

struct StageResults {
  std::vector<StoredResult> results;  // as for ChooseVersion()
  double weight = 0;                  // in the total
};
using AssignmentResults = std::vector<StageResults>;

// Returns a choice for each stage. The choices refer to the results.
// REQUIRES: the assignments are in the order of their deadlines.
std::vector<Choice> ChooseVersions(const std::vector<AssignmentResults>& assignments,
                                   const LateTerms& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_FREE_DAYS_H_
