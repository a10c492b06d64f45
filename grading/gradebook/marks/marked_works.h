// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the work that graders read in each assignment of a student: the versions that count, and the
// documents that came with them.

#ifndef RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKED_WORKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKED_WORKS_H_

#include <vector>

#include "grading/gradebook/cell.h"

namespace grading {

// The work has no marks yet. `counted` has the versions that count, the last stage first.
MarkedWork WorkToMark(const CellFacts& facts, const std::vector<const Choice*>& counted,
                      const Assignments& assignments);

// The value of MarkedWork::files.
std::string DigestOfWork(const std::vector<const Choice*>& counted,
                         const std::vector<HandedDocument>& documents);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKED_WORKS_H_
