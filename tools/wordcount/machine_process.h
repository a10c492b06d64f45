// Part of Raftlab, under the MIT License (see LICENSE).
//
// One machine of the job as a real process. It runs the student's program with the real clock, and
// is its host (mapreduce/host.h).

#ifndef RAFTLAB_WORDCOUNT_MACHINE_PROCESS_H_
#define RAFTLAB_WORDCOUNT_MACHINE_PROCESS_H_

#include <string>

#include "absl/time/time.h"
#include "sim/border.h"
#include "wordcount/folder.h"

namespace wordcount {

struct MachineSetup {
  std::string library;  // the lab's program
  sim::BootImage image;
  absl::Duration map_delay;  // each call of Map takes this much longer
};

// "the coordinator", or "worker 0".
std::string NameOf(sim::NodeId node);

// Runs until the process is killed. If the program fails, prints the reason and ends the process.
[[noreturn]] void RunMachine(const MachineSetup& setup, const Folder& folder, int socket);

}  // namespace wordcount

#endif  // RAFTLAB_WORDCOUNT_MACHINE_PROCESS_H_
