// Part of Raftlab, under the MIT License (see LICENSE).
//
// A stage is done only if the stages of its lab that it builds on still pass.

#ifndef RAFTLAB_RUNNER_FEEDBACK_EARLIER_STAGES_H_
#define RAFTLAB_RUNNER_FEEDBACK_EARLIER_STAGES_H_

#include <vector>

#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/guide/guided_steps.h"

namespace runner {

// Runs the tests that `passed` build on, with the first seed of `base`, until one fails. Prints nothing.
StoppedRuns RunEarlierStages(const std::vector<Stage>& passed, const Campaign& base,
                             const Site& site, const Catalog& catalog);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_EARLIER_STAGES_H_
