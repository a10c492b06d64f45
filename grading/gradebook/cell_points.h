// Part of Raftlab, under the MIT License (see LICENSE).
//
// The only computation of points from versions, late penalties, marks and adjustments.

#ifndef RAFTLAB_GRADING_GRADEBOOK_CELL_POINTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_CELL_POINTS_H_

#include <optional>
#include <string>

#include "grading/gradebook/cell.h"

namespace grading {

// Fills in all that follows from `cell->choices`. If `unknown_share` is set, each part without a mark for exactly these files
// gets that share of its points, from 0 to 1.
void Evaluate(const CellFacts& facts, const Assignments& assignments, PossibleCell* cell,
              std::optional<double> unknown_share = std::nullopt);

// The stage's points before any adjustment of its whole assignment.
double AdjustedPoints(const Choice& choice, const std::vector<const PolicyRow*>& rules);

// Completes "is not used, because". Empty if a row for everybody merely skips this student, and nothing if the row applies.
// `result` is the one that counts, or null.
std::optional<std::string> WhyAdjustmentIsUnused(const PolicyRow& rule, const StoredResult* result,
                                                 bool has_points, bool is_graded);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_CELL_POINTS_H_
