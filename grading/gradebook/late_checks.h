// Part of Raftlab, under the MIT License (see LICENSE).
//
// A late penalty needs a time, a deadline and a policy. If one of them is unknown or doubtful and could change the
// points, the grade needs review.

#ifndef RAFTLAB_GRADING_GRADEBOOK_LATE_CHECKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_LATE_CHECKS_H_

#include <vector>

#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/student_grade.h"

namespace grading {

// `results` are all of the student. REQUIRES: the stage has a version.
void QuestionLateness(const std::vector<StoredResult>& results, const LatePolicyOfStudent& terms,
                      StageGrade* stage);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_LATE_CHECKS_H_
