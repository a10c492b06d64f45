// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of a report in the grades folder that only its grader needs. No export has it, and it disappears once the work is marked.

#ifndef RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKING_AID_H_
#define RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKING_AID_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/gradebook/semester.h"

namespace grading {

// The rubric, each version that needs marks with its rendered documents, and a link to the next student.
absl::StatusOr<std::string> MarkingAidHtml(const Grade& grade, const Semester& semester,
                                           const std::string& out_dir);

// Names marked work that its grader must still return to: a version that could win has no marks, or a document counts that was missing before.
Remarks RemarksOnMarkedWork(const Store& store, const Semester& semester);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_MARKS_MARKING_AID_H_
