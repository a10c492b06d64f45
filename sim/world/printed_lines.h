// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the output of printf and std::cout into lines of the trace, with their time and machine.

#ifndef RAFTLAB_SIM_WORLD_PRINTED_LINES_H_
#define RAFTLAB_SIM_WORLD_PRINTED_LINES_H_

#include <cstdio>

#include "sim/world/world.h"

namespace sim {

class PrintedLines {
 public:
  // Diverts standard output until End(). REQUIRES: the object lives as long as the world runs.
  explicit PrintedLines(World& world);
  PrintedLines(const PrintedLines&) = delete;
  PrintedLines& operator=(const PrintedLines&) = delete;

  // The standard output from before.
  FILE* screen() const { return screen_; }
  // Takes the text of an unfinished step, and restores standard output.
  void End();

 private:
  void Take(NodeId node);

  World& world_;
  FILE* screen_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_PRINTED_LINES_H_
