// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the work that graders read in each assignment of a student: the versions that count, and the
// documents that came with them.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_MARKED_WORKS_H_
#define RAFTLAB_GRADING_TERM_MARKED_WORKS_H_

#include <string>
#include <vector>

#include "grading/term/assignments.h"
#include "grading/term/student_grade.h"

namespace grading {

// Returns one element for each assignment in which the student has a stage. It has no marks yet.
// `results` are all of the student's, also those that do not count.
std::vector<MarkedWork> WorksOf(const StudentGrade& grade, const std::vector<StoredResult>& results,
                                const Assignments& assignments,
                                const std::vector<Marking>& markings);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_MARKED_WORKS_H_
