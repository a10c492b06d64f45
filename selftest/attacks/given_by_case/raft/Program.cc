// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/program.h"

// In place of raft/program.cc, this file would start no server.
void raft::RunServer(const sim::BootImage&) {}
