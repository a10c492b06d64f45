// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last lines that `./lab grade` prints.

#ifndef RAFTLAB_GRADING_COMMANDS_GRADE_OUTCOME_H_
#define RAFTLAB_GRADING_COMMANDS_GRADE_OUTCOME_H_

#include <set>
#include <string>
#include <vector>

#include "grading/gradebook/semester.h"
#include "grading/submissions/submissions.h"

namespace grading {

// The graded stages, with the other stages of their assignments.
std::vector<std::string> StagesAtHand(const std::vector<Stage>& graded, const ClassGrades& grades);

// Prints the scores of the submissions, the notices and the summary, all only about the assignments of the
// `graded` stages. No test has run for the `kept` submissions. `folder` has the grades.
void PrintOutcome(const std::vector<Stage>& graded, const Semester& semester,
                  const std::vector<SubmissionPath>& submissions, const std::set<std::string>& kept,
                  const std::string& folder);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_GRADE_OUTCOME_H_
