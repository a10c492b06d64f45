// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grader compiles this file with the reference.

#include "raft/raft.h"

static_assert(sizeof(raft::Raft) <= 4096, "the opaque raft.h needs more room for the fields");
