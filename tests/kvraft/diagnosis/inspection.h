// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adds the evidence from a service's variables to the report of a failed run (report/recorded_variables.h).

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_INSPECTION_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_INSPECTION_H_

#include <functional>

#include "tests/kvraft/diagnosis/field_history.h"

namespace tests::service {

// A cluster calls this when it begins. Each failure then gets a comparison of the replicas.
void InspectService(Groups groups);

// What else to look for, which only the check that fails can tell.
struct Inquiry {
  // It may use the cluster, because a failure ends the run without leaving any function.
  std::function<Finding(const FieldHistory&)> find = {};
  Nanos until = sim::kNever;  // no later difference between replicas can be the cause
  bool is_explained = false;  // by the judge's facts, so such a difference would be another mistake
};

// Has no effect unless the run fails at this moment.
void Inquire(Inquiry inquiry);

// The container with the most values on this server, for a state that has grown too large.
Finding FindLargestContainer(const FieldHistory& history, NodeId server);

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_INSPECTION_H_
