// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/program.h"

void InAnotherFile() {}

// raft/program.cc defines this function, too.
void raft::RunServer(const sim::BootImage&) {}
