// Part of Raftlab, under the MIT License (see LICENSE).
//
// Steps of the directed tests of Multi-Paxos.

#ifndef RAFTLAB_TESTS_PAXOS_DRIVE_LOG_H_
#define RAFTLAB_TESTS_PAXOS_DRIVE_LOG_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "absl/time/time.h"
#include "labrpc/network.h"
#include "tests/paxos/multi_paxos_oracle.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/lost_messages.h"

namespace tests {

// Some timeouts of the slowest design.
inline constexpr absl::Duration kSomeBallots = absl::Seconds(8);

// True for an Accept with a proposal for this slot, and for its reply.
bool IsAbout(const labrpc::Call& call, int64_t slot);
// For LoseEachKindOfMessage().
CallContent ReadPaxosContent(const labrpc::Call& call);
// Returns a condition for a wait: a server has said yes to a proposal for this slot.
std::function<bool()> IsAccepted(const Director& director, int64_t slot);
// True if the server says that it leads. A wait may ask often, so this lets some time pass.
bool Leads(Cluster& cluster, int server);
// Loses all messages, and pauses the voters while the ballots of the other servers grow.
void GiveHeadStart(Cluster& cluster, Director& director, const std::vector<int>& voters);
// Loses the calls of all other servers from now on.
void LetOnlyCall(Director& director, int server);
// Ends a test. On half of the seeds, all servers lose their power, and must agree again.
// REQUIRES: no rule of a Director loses messages.
void MayRestartAndAgree(Cluster& cluster);

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_DRIVE_LOG_H_
