// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab test --coverage`: the runs use a test program that counts lines and notes situations.

#ifndef RAFTLAB_RUNNER_COVERAGE_COVERAGE_H_
#define RAFTLAB_RUNNER_COVERAGE_COVERAGE_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "runner/campaign.h"
#include "runner/catalog.h"

namespace runner {

// Removes the counts of earlier runs, and makes the campaign use the counting programs.
absl::Status PrepareCoverage(const Site& site, Campaign* campaign);

// The things that the campaign's runs have not reached, for each of its labs.
absl::StatusOr<std::string> CoverageText(const Site& site, const Catalog& catalog,
                                         const Campaign& campaign);

// Compares the failed runs with the passed runs, for each lab with a failure.
// REQUIRES: CoverageText() does not follow, because this function replaces the counters.
absl::StatusOr<std::string> ComparisonText(const Site& site, const Catalog& catalog,
                                           const Campaign& campaign, const Results& results);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_COVERAGE_H_
