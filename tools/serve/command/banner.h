// Part of Raftlab, under the MIT License (see LICENSE).
//
// The text that a cluster prints when it begins.

#ifndef RAFTLAB_SERVE_COMMAND_BANNER_H_
#define RAFTLAB_SERVE_COMMAND_BANNER_H_

#include <map>
#include <string>
#include <sys/types.h>

#include "serve/command/options.h"
#include "serve/disk/data_folder.h"
#include "serve/lab.h"

namespace serve {

using Processes = std::map<int, pid_t>;  // of each running server on this machine; never empty

// Gives a new cluster its first commands, and prints what one can type. Returns false if some Raft
// has no leader yet.
bool TellHowToUse(const Options& options, const Lab& lab, const DataFolder& data,
                  const Processes& processes, const std::string& page_address);
void TellWhyNoLeader(const Options& options, const Processes& processes);

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_BANNER_H_
