// Part of Raftlab, under the MIT License (see LICENSE).
//
// Limits the total memory of a judge's server processes. Each process has its own limit, but there
// are many processes.

#ifndef RAFTLAB_SIM_ISOLATION_MEMORY_WATCH_H_
#define RAFTLAB_SIM_ISOLATION_MEMORY_WATCH_H_

#include <cstdint>
#include <sys/types.h>

#include "sim/rules.h"

namespace sim {

inline constexpr int64_t kMostServersBytes = run_rules::kResources.count(1) << 20;

// Starts a watch process and returns its ID. The watch ends with this process at the latest.
// Ten times a second it adds up the private memory of `host` and its descendants. If the sum is
// more than `most_bytes`, it ends the largest descendant.
pid_t StartMemoryWatch(pid_t host, int64_t most_bytes = kMostServersBytes);

// Returns the number of processes that the watch has ended so far.
int EndedForMemory();

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_MEMORY_WATCH_H_
