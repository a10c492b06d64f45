// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between the decisions and their file, received/decisions.json.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_DOCUMENT_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_DOCUMENT_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "grading/gradebook/policy/decisions.h"
#include "grading/model/grade.h"

namespace grading {

inline constexpr char kDecisionsSchema[] = "raftlab-decisions-2";

std::string DecisionsJson(const Decisions& decisions);

// Only the conversion of the first format needs the students' `reports`.
absl::StatusOr<Decisions> DecisionsFromJson(std::string_view text,
                                            const std::map<std::string, Grade>& reports);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_DOCUMENT_H_
