// Part of Raftlab, under the MIT License (see LICENSE).
//
// Redis's commands for keys, in the labs whose clerks have "Judge.Operate" (kvraft/program.h).
//
// Each command takes effect at one moment. SET and the reads are one call of the clerk. APPEND and DEL
// need several calls to find their number (stored_value.h). This number can be wrong in one case: a SET
// or DEL of another client removes the command's record, or the key is written again during a DEL.

#ifndef RAFTLAB_SERVE_LABS_KV_COMMANDS_H_
#define RAFTLAB_SERVE_LABS_KV_COMMANDS_H_

#include <string>

#include "serve/redis/commands.h"
#include "serve/server.h"

namespace serve {

// `clerk_config` is the boot configuration of a clerk beside this server.
void AddKvCommands(Server* server, const std::string& clerk_config, Commands* commands);

}  // namespace serve

#endif  // RAFTLAB_SERVE_LABS_KV_COMMANDS_H_
