// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs tests for a comparison, without a table and without reports.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_TRIAL_RUNS_H_
#define RAFTLAB_RUNNER_TRIAL_RUNS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/campaign.h"

namespace grading {

// With a `library`, its servers run isolated. REQUIRES: the campaign has tests, all of one program.
absl::StatusOr<std::vector<TestResult>> RunTrial(Campaign campaign, const Site& site,
                                                 const std::string& library = "");

}  // namespace grading

#endif  // RAFTLAB_RUNNER_TRIAL_RUNS_H_
