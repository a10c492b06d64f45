// Part of Raftlab, under the MIT License (see LICENSE).
//
// Converts the documents of a grades folder from formats 1 and 2 to format 3. The functions work on
// JSON and use no struct, because the structs follow today's format. They check only the schema.
// Any other damage stays in the result, and the strict reader names its place.
//
// Formats 1 and 2 lack some facts of format 3. The result has these values for them:
//
//   origins    One for each stage. `files` is the grade's digest, and the times are 0. `judge` is
//              kUnknownJudge, so the next `./lab grade` of that stage runs the tests again.
//   findings   Each belongs to all stages of the grade.
//   history    Empty. Remember() (gradebook/compute_grade.h) begins it with the stored points.
//
// Format 1 left a test out of its stage if no run of the test counted. Its weight was then missing
// in `possible`. Now such points are open, and a new finding asks a person to decide. The earned
// points stay. A run of format 1 loses `weather`, and a test loses `servers` and `about`.

#ifndef RAFTLAB_GRADING_MIGRATIONS_FORMAT_3_H_
#define RAFTLAB_GRADING_MIGRATIONS_FORMAT_3_H_

#include <vector>

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"

namespace grading {

// Returns the objects in the list `object[key]`, or `object[part][key]`. A damaged document may have none.
std::vector<nlohmann::json*> ListAt(nlohmann::json& object, const char* key);
std::vector<nlohmann::json*> ListAt(nlohmann::json& object, const char* part, const char* key);

// Takes a document of raftlab-grade-1, -2 or -3. InvalidArgument for any other schema.
absl::StatusOr<nlohmann::json> GradeToFormat3(nlohmann::json document);

// Takes a document of raftlab-class-1, -2 or -3. InvalidArgument for any other schema.
absl::StatusOr<nlohmann::json> ClassToFormat3(nlohmann::json document);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_FORMAT_3_H_
