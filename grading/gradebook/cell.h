// Part of Raftlab, under the MIT License (see LICENSE).
//
// Computes one student's cell of an assignment from the submissions, the marks and the tables. Marks
// lose points for the late days of the code, so the best version of each stage need not give the best
// cell. A late submission only adds possible cells, which is why it cannot lower the best one.

#ifndef RAFTLAB_GRADING_GRADEBOOK_CELL_H_
#define RAFTLAB_GRADING_GRADEBOOK_CELL_H_

#include <vector>

#include "grading/gradebook/compute_grade.h"

namespace grading {

struct StageResults {
  std::string name;
  std::vector<StoredResult> results;  // empty if the student has not submitted the stage
  double weight = 0;                  // in the total
  double weight_among_submitted = 0;  // the same, if missing stages did not count for their labs
};

struct CellFacts {
  const Assignment* assignment = nullptr;
  const Marking* marking = nullptr;  // null if nothing is marked by hand
  const StudentFacts* student = nullptr;
  std::vector<StageResults> stages;  // that count, in the assignment's order
};

struct PossibleCell {
  std::vector<Choice> choices;  // one for each submitted stage; they refer to the CellFacts
  // The points and the changes of each stage that is submitted or adjusted. The gradebook stores these and the marks of `work`.
  std::map<std::string, StageScore> scores;
  MarkedWork work;
  double worth = 0;                 // its points in the gradebook, times its weight in the total
  double points_before_totals = 0;  // breaks the tie that a row "total of ..., set" makes
  // The maxima of the choices.
  double free_days = 0;
  double first_late_days = 0;
  UnixTime late_since = 0;
};

// Returns the cells that may count, the best one first, with up to `terms.free_days` free days.
// At least one cell has only graded versions and counts no late one. Has no side effects.
std::vector<PossibleCell> ComputeCells(const CellFacts& facts, const LatePolicyOfStudent& terms);

// The same cells, and those of later uploads that only the marks for a new document could let win.
std::vector<PossibleCell> ComputeCellsToMark(const CellFacts& facts,
                                             const LatePolicyOfStudent& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_CELL_H_
