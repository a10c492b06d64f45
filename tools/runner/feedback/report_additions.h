// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the tool adds to a report that a student is about to read, and to no other: the compiler's warnings
// about the student's files, and the evidence of the variables (report/recorded_variables.h).

#ifndef RAFTLAB_RUNNER_FEEDBACK_REPORT_ADDITIONS_H_
#define RAFTLAB_RUNNER_FEEDBACK_REPORT_ADDITIONS_H_

#include <string>
#include <vector>

#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/results/results.h"

namespace runner {

// Changes only the run's report, which it first obtains if the run has none. Returns the events of its
// story, if the variables tell one. REQUIRES: the run is of this campaign.
std::vector<sim::StoryEvent> CompleteReport(const Campaign& campaign, const Site& site, Run* run);

// For a campaign without a failure: the section with the warnings of the first lab that has any.
std::string CompilerWarningsText(const Campaign& campaign, const Site& site);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_REPORT_ADDITIONS_H_
