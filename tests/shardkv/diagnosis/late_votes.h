// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds coordinators that end their attempts while a vote is still on its way.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_LATE_VOTES_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_LATE_VOTES_H_

#include "sim/failure.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// Looks at all open transactions, because their attempts lock the keys of others.
// Adds to the diagnosis and returns true if many recent attempts have ended so.
bool FindImpatientCoordinator(const ShardScene& scene, sim::Diagnosis& diagnosis);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_LATE_VOTES_H_
