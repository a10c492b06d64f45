// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/subcommands.h"
#include "runner/commands/tool.h"

int main(int argc, char** argv) {
  return grading::RunTool(argc, argv, grading::StudentSubcommands());
}
