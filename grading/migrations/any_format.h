// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads a grade, or the grades of a class, in the format of any release (reports/exports/grade_json.h). Callers get today's
// structs, and never ask for a format.

#ifndef RAFTLAB_GRADING_MIGRATIONS_ANY_FORMAT_H_
#define RAFTLAB_GRADING_MIGRATIONS_ANY_FORMAT_H_

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"
#include "grading/migrations/old_results.h"
#include "grading/model/grade.h"

namespace grading {

// An error is the end of a sentence: "is not a grade:
// results.seeds is missing". It is Unimplemented for a format that this version does not know.
absl::StatusOr<Grade> GradeFromJson(std::string_view text);
absl::StatusOr<ClassGrades> ClassFromJson(std::string_view text);
absl::StatusOr<OldResult> OldResultFromJson(std::string_view text);

// Open a submission's receipts.json and a stored run, in today's format `schema` or in the first one.
absl::StatusOr<nlohmann::json> OpenReceipts(std::string_view schema, std::string_view text);
absl::StatusOr<nlohmann::json> OpenRun(std::string_view schema, std::string_view text);

// The schema of a document in an earlier format. Empty for any other text.
std::string EarlierFormatOf(std::string_view text);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_ANY_FORMAT_H_
