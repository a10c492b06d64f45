// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grader counts a solution without its assertions if it earns more that way. So after a failure,
// `./lab test` repeats a few runs without them. It prints nothing if those runs break the same rules.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_ASSERTION_CHECK_H_
#define RAFTLAB_RUNNER_ASSERTION_CHECK_H_

#include "runner/campaign.h"

namespace grading {

// Returns true if assertions have made runs fail. It has then said so, and has built the servers' library
// again without them. The caller must run the tests again, with isolated servers.
bool DropCostlyAssertions(const Campaign& campaign, const Results& results, const Site& site);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_ASSERTION_CHECK_H_
