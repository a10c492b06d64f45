// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shares a student's free days among the assignments, in one of the orders of docs/deadlines.md.
//
// The stages of one assignment use the same days: the assignment is charged for its latest stage.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_H_

#include <vector>

#include "grading/gradebook/cell.h"

namespace grading {

// Returns the cell that counts for each assignment. `kept` applies unless the terms name an order.
// REQUIRES: the assignments are in the order of their deadlines.
std::vector<PossibleCell> ChooseCells(const std::vector<CellFacts>& assignments,
                                      const LatePolicyOfStudent& terms, FreeDaysOrder kept);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_H_
