// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares the failed runs of a lab with its passed runs. The counters of a campaign add up all
// runs. So a sample of the runs is repeated, each run with fresh counters.

#ifndef RAFTLAB_RUNNER_COVERAGE_COMPARISON_H_
#define RAFTLAB_RUNNER_COVERAGE_COMPARISON_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/coverage/lines.h"
#include "runner/results/results.h"
#include "tests/harness/situation_record.h"

namespace runner {

// A test program with counters, after its campaign.
struct CountedProgram {
  std::string path;
  CountedSources sources;
  std::vector<tests::ListedSituation> situations;
  std::vector<tests::ReachedSituations> reached;
};

// True if a run has failed, and enough runs have passed.
bool CanBeCompared(const Results& results);

// Replaces the counters of the campaign.
// REQUIRES: all tests in `results` belong to this program, and a run has failed.
absl::StatusOr<std::string> CompareRuns(const CountedProgram& program, const Results& results);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_COMPARISON_H_
