// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the side that has ended an operation of lab 3 too early: the clerk or the server.

#ifndef RAFTLAB_TESTS_KVRAFT_EARLY_ANSWER_H_
#define RAFTLAB_TESTS_KVRAFT_EARLY_ANSWER_H_

#include <cstddef>
#include <optional>

#include "linearizability/kv_model.h"
#include "sim/failure.h"
#include "tests/kvraft/kv_trail.h"

namespace tests {

// Returns a diagnosis if the clerk has returned without a server's "done", has not sent the
// operation's arguments, or has not returned the server's value. REQUIRES: the operation has returned.
std::optional<sim::Diagnosis> FindMistakeOfClerk(const KvTrail& trail,
                                                 const linearizability::KvHistory& history,
                                                 size_t operation);

// For an operation that has returned, although no entry of it can be committed.
sim::Diagnosis DiagnoseEarlyAnswer(const KvTrail& trail, const linearizability::KvHistory& history,
                                   size_t operation);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_EARLY_ANSWER_H_
