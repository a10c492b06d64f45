// Part of Raftlab, under the MIT License (see LICENSE).
//
// Marks help to decide which version counts. So that one round of marking settles a grade, the first sheet lists each
// version that some marks would let win.

#ifndef RAFTLAB_GRADING_GRADEBOOK_MARKS_WORK_VERSIONS_H_
#define RAFTLAB_GRADING_GRADEBOOK_MARKS_WORK_VERSIONS_H_

#include <vector>

#include "grading/gradebook/cell.h"

namespace grading {

// `chosen` has the cell that counts for each of the assignments.
WorkVersions FindWorkVersions(const std::vector<CellFacts>& assignments,
                              const std::vector<PossibleCell>& chosen,
                              const LatePolicyOfStudent& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_MARKS_WORK_VERSIONS_H_
