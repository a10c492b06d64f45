// Part of Raftlab, under the MIT License (see LICENSE).
//
// The results of the zoo as JSON. Each mutant has its own file, so that a run can resume.
// Another file has all results and the conclusions.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_JSON_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_JSON_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/known_bugs/kill_matrix.h"

namespace grading {

std::string MutantJson(const MutantResult& result);
absl::StatusOr<MutantResult> MutantFromJson(std::string_view text);

std::string KillMatrixJson(const std::vector<Test>& tests, const std::vector<ZooEntry>& zoo);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_JSON_H_
