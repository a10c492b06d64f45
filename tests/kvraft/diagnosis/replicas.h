// Part of Raftlab, under the MIT License (see LICENSE).
//
// Servers that have applied the same entries should have the same state. But a server also has local fields, which
// the comparison can only recognise by how they are written. A local container that only the applying fiber
// writes would be reported, so a difference is never a verdict.

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_REPLICAS_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_REPLICAS_H_

#include "tests/kvraft/diagnosis/field_history.h"

namespace tests::service {

// The first difference up to this time. It is empty if there is none.
Finding CompareReplicas(const FieldHistory& history, Nanos until);

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_REPLICAS_H_
