// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/subcommands.h"
#include "runner/tool.h"

int main(int argc, char** argv) {
  return grading::RunTool(argc, argv, grading::StudentSubcommands());
}
