// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab grade --withdraw` marks entries of the log (gradebook/store/grading_log.h), in one atomic write. Their
// records and runs stay, so grading the same files again costs no runs.

#ifndef RAFTLAB_GRADING_COMMANDS_WITHDRAW_H_
#define RAFTLAB_GRADING_COMMANDS_WITHDRAW_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/commands.h"

namespace grading {

struct Withdrawal {
  std::vector<Stage> stages;  // of the entries
  std::string text;           // for the grader
};

// `typed` has the number of an entry, or repeats its command, possibly with only some submissions of its
// folder. If that fits no entry, or several that have graded different things, the error lists the
// candidates. An entry that is already withdrawn is no error, so a killed withdrawal can be repeated.
absl::StatusOr<Withdrawal> Withdraw(const GradeOptions& typed, const Catalog& catalog);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_WITHDRAW_H_
