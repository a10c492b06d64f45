// Part of Raftlab, under the MIT License (see LICENSE).
//
// A total can change although no stage has other points: a deadline passes, or the class gets a new
// stage. And a new release may question a grade that was final. The command prints both.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_
#define RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_

#include <string>
#include <vector>

#include "runner/results/grade.h"

namespace grading {

// Returns lines such as "bob lab 1: from 100 to 50 (1B is missing)". `before` is the student's last
// report, which has no cells if an earlier format wrote it.
std::vector<std::string> ChangesOfGradebook(const Grade& before, const Grade& now,
                                            const ClassGrades& of_class);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_GRADEBOOK_CHANGES_H_
