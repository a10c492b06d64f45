// Part of Raftlab, under the MIT License (see LICENSE).
//
// The recorder runs on the stack of the student's fiber, which is too small for libdw: libdw keeps
// thousands of rows of a line table on the stack while it reads them.

#ifndef RAFTLAB_SIM_VARIABLES_LARGE_STACK_H_
#define RAFTLAB_SIM_VARIABLES_LARGE_STACK_H_

#include <functional>

namespace sim::variables {

// A switch of stacks costs system calls, so callers keep their results. REQUIRES: calls do not nest.
void RunOnLargeStack(const std::function<void()>& work);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_LARGE_STACK_H_
