// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares the three forms of a write in lab 3: the operation, the clerk's request and the command.

#ifndef RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_
#define RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "linearizability/kv_model.h"
#include "sim/failure.h"
#include "tests/kvraft/kv_trail.h"

namespace tests {

// The step that has changed or dropped a part of the write on its way to the entry at `index`.
// Nothing if there is none, or if the solution has messages of its own design.
std::optional<sim::Diagnosis> FindChangeOnTheWay(const KvTrail& trail,
                                                 const linearizability::KvHistory& history,
                                                 size_t write, int64_t index);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_
