// Part of Raftlab, under the MIT License (see LICENSE).
//
// MIT's churn: servers come and go while clients work. The seed decides the workload.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CHURN_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CHURN_H_

#include <cstdint>

#include "tests/raft/cluster.h"

namespace tests {

// In the end, every log must have every command that a client saw committed. On half of the seeds,
// a flood of commands makes the log about `long_log` entries long.
void RunChurn(Cluster& cluster, int64_t long_log);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_CHURN_H_
