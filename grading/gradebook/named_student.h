// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student that an option names.

#ifndef RAFTLAB_GRADING_GRADEBOOK_NAMED_STUDENT_H_
#define RAFTLAB_GRADING_GRADEBOOK_NAMED_STUDENT_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"

namespace grading {

// The grade with this name or identifier, or else that of the one student with this login, id, address
// or full name. InvalidArgument if there are several. If there is none, the message of the NotFound
// continues "no submission in FOLDER".
absl::StatusOr<const Grade*> FindNamedStudent(const ClassGrades& grades, const std::string& word);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_NAMED_STUDENT_H_
