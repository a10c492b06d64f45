// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the cause of a wrong value in lab 3. Each write has a text of its own, so the committed log
// shows the right value of a key at each index. The first Get with another value names a server and
// a write. That server has executed the write itself, has loaded it with a snapshot, or has not
// reached it yet.

#ifndef RAFTLAB_TESTS_KVRAFT_WRONG_ANSWER_H_
#define RAFTLAB_TESTS_KVRAFT_WRONG_ANSWER_H_

#include <string>

#include "linearizability/kv_model.h"
#include "sim/failure.h"
#include "tests/kvraft/kv_trail.h"

namespace tests {

// Diagnoses the first Get of the key that does not fit the log. Empty if there is none.
sim::Diagnosis DiagnoseWrongAnswer(const KvTrail& trail, const linearizability::KvHistory& history,
                                   const std::string& key);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_WRONG_ANSWER_H_
