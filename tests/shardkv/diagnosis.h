// Part of Raftlab, under the MIT License (see LICENSE).
//
// For instructors' tests of release 0.7. New tests call ShardCluster::Fail without a diagnosis.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_

#include "tests/shardkv/shard_cluster.h"

namespace tests {

inline sim::Diagnosis DiagnoseAnswerWithoutOwner(const CallJournal& calls, sim::NodeId clerk,
                                                 sim::Nanos began) {
  return DescribeWork(calls, {{"the operation", clerk, began}});
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_
