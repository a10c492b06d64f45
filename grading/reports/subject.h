// Part of Raftlab, under the MIT License (see LICENSE).
//
// Narrows grades to the stages that a command, a page or a column is about. Other assignments have
// had their effect by then, as through free days, but nothing else of them remains.

#ifndef RAFTLAB_GRADING_REPORTS_SUBJECT_H_
#define RAFTLAB_GRADING_REPORTS_SUBJECT_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

// The totals count only these stages. An assignment keeps its name and its marks if all its stages
// are among them; otherwise each of the stages stands alone.
Grade OnlyStages(const Grade& whole, const std::vector<std::string>& stages);

// The same students, in the same order.
ClassGrades OnlyStages(const ClassGrades& whole, const std::vector<std::string>& stages);

std::vector<std::string> StagesOfCell(const AssignmentCell& cell);

// Fills the fields that a grade has only once, such as the build, from its last stage.
void TakeLastGrading(Grade* grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_SUBJECT_H_
