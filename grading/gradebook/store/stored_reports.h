// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the documents that reports/export.h writes. Errors are sentences.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_REPORTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_REPORTS_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"

namespace grading {

// Reads grades.json. The grades are abridged.
absl::StatusOr<ClassGrades> ReadClass(const std::string& out_dir);

// Reads submissions/NAME/grade.json. NotFound if there is none.
absl::StatusOr<Grade> ReadGrade(const std::string& out_dir, const std::string& submission);

// `cure` ends the sentence about a damaged file. NotFound only if there is no such file.
absl::StatusOr<Grade> ReadGradeFile(const std::string& path, const std::string& cure);

// Makes a sentence of an error of migrations/any_format.h: "DIR/grades.json is not ...: why; CURE".
absl::Status BadFile(const std::string& path, const absl::Status& why, const std::string& cure);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_REPORTS_H_
