// Part of Raftlab, under the MIT License (see LICENSE).
//
// The tools parse seeds and jobs as the test programs do.

#ifndef RAFTLAB_RUNNER_SEEDS_H_
#define RAFTLAB_RUNNER_SEEDS_H_

#include "tests/harness/seeds.h"

namespace runner {

using tests::kLargestSeed;
using tests::kMostJobs;
using tests::kMostSeeds;
using tests::ParseJobs;
using tests::ParseSeed;
using tests::ParseSeeds;

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SEEDS_H_
