// Part of Raftlab, under the MIT License (see LICENSE).
//
// Loses each kind of message once, and then gives no further command. Under load, the next command repairs
// almost any loss. So only silence shows a server that sends something just once, or that waits for ever
// for a reply. This works for all servers that keep a log with a leader.
//
// A *kind* is a method together with what the request brings its receiver, or the reply to such a request,
// or its rejection. The kinds are not listed anywhere: each scenario is first played without a loss, and
// then once for each kind that the servers have sent. So a design's own RPCs are lost, too.

#ifndef RAFTLAB_TESTS_RAFT_LOST_MESSAGES_H_
#define RAFTLAB_TESTS_RAFT_LOST_MESSAGES_H_

#include <cstdint>

#include "labrpc/network.h"
#include "tests/raft/cluster.h"

namespace tests {

// What a call carries, in any protocol. Votes and unknown methods carry none of this.
struct CallContent {
  bool has_snapshot = false;
  bool has_entries = false;
  int64_t commit_index = 0;
  bool is_rejected = false;  // only in a reply
};
using ContentReader = CallContent (*)(const labrpc::Call&);

CallContent ReadRaftContent(const labrpc::Call& call);

// Plays the scenarios: a leader gets one command, and a follower returns to the same or to a new leader.
// After each loss, all connected servers must catch up. The servers start over first, because a short log
// is cheaper. If their service makes snapshots, the returning follower needs one.
// REQUIRES: three servers, which are up and connected, on a good network.
void LoseEachKindOfMessage(Cluster& cluster, bool snapshots, ContentReader read = ReadRaftContent);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_LOST_MESSAGES_H_
