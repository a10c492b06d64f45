// Part of Raftlab, under the MIT License (see LICENSE).
//
// Knows the folders of repositories that the classrooms at GitHub make:
//
//   Classroom 50       CLASSROOM-ASSIGNMENT_submissions_TIME/CLASSROOM-ASSIGNMENT-ACCOUNT/, and the
//                      students in scores.csv
//   GitHub Classroom   ASSIGNMENT-submissions/ASSIGNMENT-ACCOUNT/

#ifndef RAFTLAB_GRADING_SUBMISSIONS_CLASSROOM_H_
#define RAFTLAB_GRADING_SUBMISSIONS_CLASSROOM_H_

#include <string>

#include "absl/status/status.h"
#include "grading/submissions/submissions.h"

namespace grading {

inline constexpr char kClassroomScores[] = "scores.csv";

// Gives the submissions in `folder` their owners, if it is such a folder. A table kClassroomScores
// is used, or gets a remark.
absl::Status ReadClassroom(const std::string& folder, FoundSubmissions* found);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_CLASSROOM_H_
