// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between the decisions and their file, received/decisions.json.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_DECISIONS_DOCUMENT_H_
#define RAFTLAB_GRADING_TERM_DECISIONS_DOCUMENT_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "grading/term/decisions.h"
#include "runner/results/grade.h"

namespace grading {

inline constexpr char kDecisionsSchema[] = "raftlab-decisions-2";

std::string DecisionsJson(const Decisions& decisions);

// Also reads raftlab-decisions-1, which knows a reviewed doubt only by its sentence. The students'
// `reports` were written together with that file, so they have the kind of each sentence.
absl::StatusOr<Decisions> DecisionsFromJson(std::string_view text,
                                            const std::map<std::string, Grade>& reports);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_DECISIONS_DOCUMENT_H_
