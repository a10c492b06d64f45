// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shares a student's free days among the assignments, so that no late submission lowers the total.
// The earliest deadline gets them first, with the exceptions in docs/deadlines.md ("Free days").
//
// The stages of one assignment use the same days: the assignment is charged for its latest stage.

#ifndef RAFTLAB_GRADING_TERM_FREE_DAYS_H_
#define RAFTLAB_GRADING_TERM_FREE_DAYS_H_

#include <vector>

#include "grading/term/cell.h"

namespace grading {

// Returns the cell that counts for each assignment.
// REQUIRES: the assignments are in the order of their deadlines.
std::vector<PossibleCell> ChooseCells(const std::vector<CellFacts>& assignments,
                                      const LateTerms& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_FREE_DAYS_H_
