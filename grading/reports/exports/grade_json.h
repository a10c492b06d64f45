// Part of Raftlab, under the MIT License (see LICENSE).
//
// A grade, and the grades of a class, as JSON documents. Each command compares its grades with
// them, and other programs may read them. Their keys are the fields of the structs in
// runner/results/ (labgob/json.h); another set of fields is a new schema name.
// migrations/any_format.h reads them.
//
//   {"schema": "raftlab-grade-12", ...}   a Grade, without the runs that passed in silence: the
//                                        tallies count them
//   {"schema": "raftlab-class-12", ...}   ClassGrades, abridged: also without reports

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_GRADE_JSON_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_GRADE_JSON_H_

#include <string>

#include "grading/model/grade.h"

namespace grading {

inline constexpr char kGradeSchema[] = "raftlab-grade-12";
inline constexpr char kClassSchema[] = "raftlab-class-12";

std::string GradeJson(const Grade& grade);
std::string ClassJson(const ClassGrades& grades);

// The part of a grade that GradeJson writes.
Grade WithoutPasses(Grade grade);
// What ClassJson keeps of a grade; all that an exporter of a class needs.
Grade Abridged(Grade grade);
// A copy of everything but `grades`, which has nearly all the bytes of a class.
ClassGrades WithoutGrades(const ClassGrades& whole);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_GRADE_JSON_H_
