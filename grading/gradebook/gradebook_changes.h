// Part of Raftlab, under the MIT License (see LICENSE).
//
// No grade changes silently: each command compares the gradebook with the stored one, value by value.
// The comparison ignores causes, so a new way to change a grade needs no code here.

#ifndef RAFTLAB_GRADING_GRADEBOOK_GRADEBOOK_CHANGES_H_
#define RAFTLAB_GRADING_GRADEBOOK_GRADEBOOK_CHANGES_H_

#include <map>
#include <string>
#include <vector>

#include "grading/gradebook/semester.h"

namespace grading {

// Returns, by student, each stage, mark, assignment, lab and total that differs. The first grading of
// a folder has no changes.
std::map<std::string, std::vector<GradebookChange>> ChangesOfGradebook(const Store& store,
                                                                       const Semester& semester);

// One student's changes as few lines: one for each stage or mark, and one for all sums. After a single
// stage or mark, the sums continue its line: "1B: from 100 to 0; lab 1, total: from 100 to 50".
std::vector<std::string> SummaryOfChanges(const std::vector<GradebookChange>& changes);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_GRADEBOOK_CHANGES_H_
