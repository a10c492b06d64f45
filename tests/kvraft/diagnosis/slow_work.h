// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds where the slowest operation has waited. An average would hide a few timeouts among many fast operations.

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_SLOW_WORK_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_SLOW_WORK_H_

#include <map>
#include <vector>

#include "sim/failure.h"
#include "tests/cluster/call_diagnosis.h"

namespace tests::service {

// The times at which each server has received an entry, in their order.
using ApplyTimes = std::map<sim::NodeId, std::vector<sim::Nanos>>;

// REQUIRES: the operations have run one at a time.
sim::Diagnosis DescribeSlowest(const CallJournal& journal, std::vector<ClientWork> work,
                               const ApplyTimes& applies);

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_SLOW_WORK_H_
