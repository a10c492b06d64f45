// Part of Raftlab, under the MIT License (see LICENSE).
//
// Stops a debugger at one moment of one machine, while the student's code is on the stack.

#ifndef RAFTLAB_SIM_BREAKPOINT_H_
#define RAFTLAB_SIM_BREAKPOINT_H_

#include <csignal>

#include "sim/border.h"

namespace sim {

struct Breakpoint {
  // Only a run with a log passes breakpoints: at each lock, and at each output.
  void Pass(NodeId machine, Nanos clock) {
    if (machine != node || clock != at) return;
    at = kNever;
    std::raise(SIGTRAP);
  }

  NodeId node = kJudge;
  Nanos at = kNever;
  bool stops_at_asserts = false;
};

inline Breakpoint g_breakpoint;

}  // namespace sim

#endif  // RAFTLAB_SIM_BREAKPOINT_H_
