// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RUNNER_COMMANDS_SUBCOMMANDS_H_
#define RAFTLAB_RUNNER_COMMANDS_SUBCOMMANDS_H_

#include "runner/commands/tool.h"

namespace runner {

// The subcommands that students have. tools/launcher/commands.ini declares their options.
Subcommands StudentSubcommands();

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_SUBCOMMANDS_H_
