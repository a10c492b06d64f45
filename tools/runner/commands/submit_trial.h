// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last step of `./lab submit`. It runs a stage once as `./lab test` does, and once as a grader does.

#ifndef RAFTLAB_RUNNER_COMMANDS_SUBMIT_TRIAL_H_
#define RAFTLAB_RUNNER_COMMANDS_SUBMIT_TRIAL_H_

#include <string>

#include "absl/status/statusor.h"
#include "runner/catalog.h"

namespace runner {

// Returns some lines that compare the points. `library` has the servers of the packed files.
absl::StatusOr<std::string> TryBothWays(const std::string& stage, const std::string& library,
                                        const Site& site);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_SUBMIT_TRIAL_H_
