// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains a Query that has returned no usable configuration. See diagnosis.h for other results.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_CONTROLLER_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_CONTROLLER_H_

#include "sim/failure.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// The Query has returned a configuration with a wrong number of shards.
sim::Diagnosis DiagnoseEmptyConfig(const ShardScene& scene, const ClientWork& query);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_CONTROLLER_H_
