// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_TESTS_HARNESS_SEED_VARIANTS_H_
#define RAFTLAB_TESTS_HARNESS_SEED_VARIANTS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/world/world.h"

namespace tests {

// A number from 0 to `count` - 1, in which the seeds take turns. The seed plan gives the test at least `count`
// seeds, so each grading has all its variants (docs/points.md). REQUIRES: `count` is at most 12.
inline size_t VariantOfSeed(sim::World& world, size_t count) {
  int64_t& most = world.stats()["variants"];
  most = std::max(most, static_cast<int64_t>(count));
  return world.options().seed % count;
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_SEED_VARIANTS_H_
