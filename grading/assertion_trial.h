// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds out cheaply whether a stage's assertions may have cost points. A run that has passed cannot end
// better, so a build without assertions can earn more only if it changes one of the other runs.

#ifndef RAFTLAB_GRADING_ASSERTION_TRIAL_H_
#define RAFTLAB_GRADING_ASSERTION_TRIAL_H_

#include "absl/status/statusor.h"
#include "grading/term/stored_result.h"
#include "runner/campaign.h"

namespace grading {

// Repeats the runs of `result` that have lost points, without reports, until one ends differently.
// `campaign` launches the build without assertions. Returns DeadlineExceeded if the campaign's deadline
// comes before the answer; the other errors are those of RunPools().
absl::StatusOr<bool> MayEarnMore(const StoredResult& result, Campaign campaign, const Site& site);

}  // namespace grading

#endif  // RAFTLAB_GRADING_ASSERTION_TRIAL_H_
