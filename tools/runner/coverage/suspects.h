// Part of Raftlab, under the MIT License (see LICENSE).
//
// The paragraphs that compare failed runs with passed runs. A paragraph without a finding is empty.

#ifndef RAFTLAB_RUNNER_COVERAGE_SUSPECTS_H_
#define RAFTLAB_RUNNER_COVERAGE_SUSPECTS_H_

#include <string>
#include <vector>

#include "runner/coverage/contrast.h"
#include "runner/coverage/lines.h"
#include "runner/results/results.h"
#include "tests/harness/situation_record.h"

namespace runner {

struct DiagnosedRun {
  const Run* run = nullptr;
  std::string step;  // "where to look" in its report, or empty
};

// Counts the steps that the reports name, unless all reports agree.
std::string StepsText(const std::vector<DiagnosedRun>& failed, const std::string& strategy);

// The traits are ids of situations.
std::string SuspectSituationsText(const Contrast<std::string>& contrast,
                                  const std::vector<tests::ListedSituation>& situations);

// The paths of the ways begin at `root`.
std::string SuspectLinesText(const Contrast<CodeWay>& contrast, const std::string& root);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_SUSPECTS_H_
