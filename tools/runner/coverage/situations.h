// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations that a student's runs have not reached (sim/world/situation.h).

#ifndef RAFTLAB_RUNNER_COVERAGE_SITUATIONS_H_
#define RAFTLAB_RUNNER_COVERAGE_SITUATIONS_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tests/harness/situation_record.h"

namespace runner {

// Asks the test program at this path.
absl::StatusOr<std::vector<tests::ListedSituation>> ListSituations(const std::string& program);

// The runs in the file of `--worker --reached`. A missing file has none.
absl::StatusOr<std::vector<tests::ReachedSituations>> ReadReachedRuns(const std::string& path);
// The ids of all these runs.
absl::StatusOr<std::set<std::string>> ReadReached(const std::string& path);

// A paragraph for each of these stages that has situations.
std::string SituationsText(const std::vector<tests::ListedSituation>& situations,
                           const std::set<std::string>& stages,
                           const std::set<std::string>& reached);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_SITUATIONS_H_
