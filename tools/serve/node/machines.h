// Part of Raftlab, under the MIT License (see LICENSE).
//
// The inside of a process with the student's code. Its machines are those of a simulated world.

#ifndef RAFTLAB_SERVE_NODE_MACHINES_H_
#define RAFTLAB_SERVE_NODE_MACHINES_H_

#include <string>

namespace serve {

// Loads the shared object `library`, and obeys the orders from one pipe (orders.h). The reports go to
// the other pipe. REQUIRES: a fresh child of the server's process.
[[noreturn]] void RunMachines(const std::string& library, int orders, int reports);

}  // namespace serve

#endif  // RAFTLAB_SERVE_NODE_MACHINES_H_
