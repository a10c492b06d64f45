// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/2a/raft_2a_test.cc"
