// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shares a student's free days among the stages. The earliest deadline gets them first. But a further
// attempt at a stage gets them only if the total gains by it, so it never lowers the total.

#ifndef RAFTLAB_GRADING_TERM_FREE_DAYS_H_
#define RAFTLAB_GRADING_TERM_FREE_DAYS_H_

#include <vector>

#include "grading/term/lateness.h"

namespace grading {

struct StageResults {
  std::vector<Grade> results;  // as for ChooseSubmission()
  double weight = 0;           // in the total
};

// Returns a choice for each stage. REQUIRES: the stages are in the order of their deadlines.
std::vector<Choice> ChooseSubmissions(const std::vector<StageResults>& stages,
                                      const LateTerms& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_FREE_DAYS_H_
