// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's connection to the node host (node_host.cc). The node host is one process beside the
// judge. It starts the processes of all nodes of all runs.

#ifndef RAFTLAB_SIM_ISOLATION_HOST_PROCESS_H_
#define RAFTLAB_SIM_ISOLATION_HOST_PROCESS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "sim/isolation/fair_clock.h"

namespace sim {

// Starts the node host of this process. `command` may wrap it in a sandbox. The last two words of
// the command are paths inside the sandbox: the node host and the students' library. The node host
// gets the control socket as descriptor kControlSocket. Runs that are forked later use the same
// node host. It ends with this process. On failure, the status explains the reason in a sentence.
absl::Status StartNodeHost(const std::vector<std::string>& command);
// Stops the node host and waits for its end.
void StopNodeHost();

// Returns the judge's end of the control socket, or -1 without a node host.
int NodeHostSocket();
// Returns the last two words of the command. A backtrace from a node may name only these modules.
const std::vector<std::string>& NodeHostModules();

// Returns the output of addr2line with `arguments`. It runs in the node host's sandbox: debug
// information is the student's too. At most 1 MiB; empty on timeout (10 s) or without a node host.
std::string SymbolsFromNodeHost(const std::string& arguments);

// Returns the ID of the process that the node host has started with this file for its output, or 0
// if there is none yet.
pid_t HostedProcess(int output_file);
// Samples that process. Before its start and after its end, the judge really waits for the node
// host, whose state then counts instead.
Activity ActivityOfHosted(int output_file);

// Waits until `file` has data or its other end is closed. Returns false after `millis` on the
// FairClock of the processes that `sample` describes.
bool WaitFor(int file, int64_t millis, absl::FunctionRef<Activity()> sample);
// The same, whatever other processes do.
bool WaitFor(int file, int64_t millis);

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_HOST_PROCESS_H_
