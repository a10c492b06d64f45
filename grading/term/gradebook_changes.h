// Part of Raftlab, under the MIT License (see LICENSE).
//
// No grade changes silently: each command compares the gradebook with the stored one, value by value.
// The comparison ignores causes, so a new way to change a grade needs no code here.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_
#define RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_

#include <map>
#include <string>
#include <vector>

#include "grading/term/term.h"

namespace grading {

// Returns, by student, a line for each stage, mark, assignment, lab and total that differs, such as
// "bob lab 1: from 100 to 50 (1B is missing)". The first grading of a folder has no changes.
std::map<std::string, std::vector<GradebookChange>> ChangesOfGradebook(const Store& store,
                                                                       const Term& term);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_
