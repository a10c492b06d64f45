// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows a written text through messages and logs, to the read that has missed it or seen too much.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_TEXT_TRAIL_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_TEXT_TRAIL_H_

#include "sim/failure.h"
#include "tests/shardkv/diagnosis/anomaly.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// `has_plain` is true if a plain operation is among the witnesses.
sim::Diagnosis FollowText(const ShardScene& scene, const Anomaly& anomaly, bool has_plain);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_TEXT_TRAIL_H_
