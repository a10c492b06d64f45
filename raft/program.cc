// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/program.h"

#include "raft/raft.h"
#include "raft/server.h"

namespace raft {

void RunServer(const sim::BootImage& image) { RunServerOn<Raft>(image); }

}  // namespace raft

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  raft::RunServer(image);
}
