// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: the tests of 2B, 2C and 2D that need only the interface of Raft.

#define Raft2B LogPC
#define Raft2C LogPC
#define Raft2D SnapshotPC
#include "tests/raft/2b/raft_2b_pause_test.cc"
#include "tests/raft/2b/raft_2b_test.cc"
#include "tests/raft/2b/raft_2b_traffic_test.cc"
#include "tests/raft/2c/raft_2c_crash_test.cc"
#include "tests/raft/2d/raft_2d_crash_test.cc"
#include "tests/raft/2d/raft_2d_test.cc"
#undef Raft2B
#undef Raft2C
#undef Raft2D
