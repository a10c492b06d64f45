// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains a write that a move has lost, from the old owner's answers to the new owner.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_HAND_OVER_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_HAND_OVER_H_

#include <optional>

#include "sim/failure.h"
#include "tests/shardkv/diagnosis/anomaly.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// REQUIRES: no entry of the new owner has the lost text.
std::optional<sim::Diagnosis> FindWrongHandOver(const ShardScene& scene, const ShardMove& move,
                                                const Anomaly& lost);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_HAND_OVER_H_
