// Part of Raftlab, under the MIT License (see LICENSE).
//
// The first process of `./lab serve`. It starts one process for each server, and watches them.

#ifndef RAFTLAB_SERVE_COMMAND_CLUSTER_H_
#define RAFTLAB_SERVE_COMMAND_CLUSTER_H_

#include <sys/types.h>

#include "serve/command/options.h"
#include "serve/disk/data_folder.h"
#include "serve/lab.h"

namespace serve {

// Runs until an interrupt, and returns the exit code. REQUIRES: the folder is prepared.
int RunCluster(const Options& options, const Lab& lab, const DataFolder& data);

// Asks the first process of a running cluster to bring a server back. False if it is not there.
bool AskToRestart(pid_t cluster, int server);

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_CLUSTER_H_
