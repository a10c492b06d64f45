// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads raftlab-decisions-1, which knows a reviewed finding only by its sentence.

#ifndef RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_
#define RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "grading/gradebook/policy/decisions.h"
#include "grading/model/grade.h"

namespace grading {

// Returns nothing for any other text. The students' `reports` were written together with that file, so
// they have the kind of each sentence. The result has no bases: a row takes its basis from the last report.
std::optional<Decisions> ReadFirstDecisions(std::string_view text,
                                            const std::map<std::string, Grade>& reports);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_
