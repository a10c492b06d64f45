// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads raftlab-decisions-1, which knows a reviewed finding only by its sentence.

#ifndef RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_
#define RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runner/results/grade.h"

namespace grading {

struct FirstDecision {
  std::set<std::string> files;
  std::map<std::string, std::vector<std::string>> reviewed_kinds;  // by the files' digest
};
using FirstDecisions = std::map<std::string, FirstDecision>;  // by the row's key

// Returns nothing for any other text. The students' `reports` were written together with that file, so
// they have the kind of each sentence.
std::optional<FirstDecisions> ReadFirstDecisions(std::string_view text,
                                                 const std::map<std::string, Grade>& reports);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_FIRST_DECISIONS_H_
