// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the first missing step of an operation of lab 3. The clerk's steps are in clerk_watch.h. The
// leader's steps follow: it gives the request to Raft, applies the entry, and answers.

#ifndef RAFTLAB_TESTS_KVRAFT_LATE_ANSWER_H_
#define RAFTLAB_TESTS_KVRAFT_LATE_ANSWER_H_

#include <cstddef>
#include <optional>

#include "linearizability/kv_model.h"
#include "sim/failure.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/kvraft/kv_trail.h"

namespace tests {

// Continues the chain of `block`. REQUIRES: Raft itself is not blocked.
sim::Diagnosis DiagnoseLateAnswer(const KvTrail& trail, const linearizability::KvOperation& late,
                                  const ClerkBlock& block, std::optional<sim::NodeId> leader);

// Finds the step that takes most of the time of the operations from `first` on.
sim::Diagnosis DiagnoseSlowAnswers(const KvTrail& trail, const linearizability::KvHistory& history,
                                   size_t first);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_LATE_ANSWER_H_
