// Part of Raftlab, under the MIT License (see LICENSE).
//
// The process of one node in one of its lives.

#ifndef RAFTLAB_SIM_ISOLATION_NODE_PROCESS_H_
#define RAFTLAB_SIM_ISOLATION_NODE_PROCESS_H_

#include <string>

#include "sim/isolation/lockdown.h"

namespace sim {

// The name of the server's program in the students' shared object. It runs on a machine from boot
// on. It is a `void (const sim::BootImage&)` with C linkage.
inline constexpr char kProgramName[] = "raftlab_program";

// Locks the process down, loads `library` and runs one life of a node, as the judge's frames
// direct. REQUIRES: a fresh child of the node host, with frames on kFramesIn and kFramesOut.
[[noreturn]] void LiveAsNode(const std::string& library, const Lockdown& lockdown);

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_NODE_PROCESS_H_
