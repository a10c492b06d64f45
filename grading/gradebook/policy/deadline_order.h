// Part of Raftlab, under the MIT License (see LICENSE).
//
// FreeDaysOrder::kDeadline: each assignment takes the free days that it needs from those that earlier
// deadlines have left. Only a resubmission does without them, if they save more points later.
//
// Semesters that 0.15.0 graded depend on every detail of this comparison. It uses only the points of the
// tests, without marks and adjustments.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ORDER_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ORDER_H_

#include <vector>

#include "grading/gradebook/cell.h"

namespace grading {

// Returns the most free days that each assignment may use, if so many are left at its turn.
// REQUIRES: the assignments are in the order of their deadlines.
std::vector<double> LimitsInDeadlineOrder(const std::vector<CellFacts>& assignments,
                                          const LatePolicyOfStudent& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ORDER_H_
