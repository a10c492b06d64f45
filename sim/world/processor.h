// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_WORLD_PROCESSOR_H_
#define RAFTLAB_SIM_WORLD_PROCESSOR_H_

#include <string>
#include <vector>

namespace sim {

// Keeps the calling process on this processor, if it may run there. Processes that take turns are
// several times cheaper on one processor than on two.
void KeepOnProcessor(int processor);

// Returns the numbers of the processors that the calling process may use, in ascending order.
std::vector<int> UsableProcessors();

// The kernel cannot balance pinned processes. So they claim their processors, and the claims are
// visible to all commands and users of the machine.
struct ProcessorClaim {
  int processor = 0;
  int descriptor = -1;  // closing it ends the claim; -1 if the system allows no claim
};

// Claims one of the `processors` that have the fewest claims: `preferred`, if it is among them. Only
// claims of the same `scope` count.
ProcessorClaim ClaimProcessor(const std::string& scope, std::vector<int> processors, int preferred);

// Keeps the calling process on a usable processor with the fewest claims, and returns its number. The
// process holds its claim until it ends.
int KeepOnFreeProcessor();

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_PROCESSOR_H_
