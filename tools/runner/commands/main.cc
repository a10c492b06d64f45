// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/subcommands.h"
#include "runner/commands/tool.h"

int main(int argc, char** argv) {
  return runner::RunTool(argc, argv, runner::StudentSubcommands());
}
