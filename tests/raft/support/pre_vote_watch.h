// Part of Raftlab, under the MIT License (see LICENSE).
//
// Before stage 2E, a pre-vote is an RPC of the solution's own design, which a test cannot read. This
// class recognises pre-votes by their place in an election. A Raft may use them in only some elections.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_PRE_VOTE_WATCH_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_PRE_VOTE_WATCH_H_

#include <cstdint>
#include <map>
#include <optional>

#include "labrpc/network.h"

namespace tests {

class PreVoteWatch {
 public:
  // A message leaves. `is_own` is true for an RPC that the Raft defines.
  void Observe(const labrpc::Call& call, bool is_own, sim::Nanos now);

  bool has_seen_election() const { return has_seen_election_; }
  // True once a candidate had just received a reply to an RPC of its own design.
  bool expects_pre_votes() const { return expects_pre_votes_; }
  // True if some servers have asked for pre-votes, and some election has begun without them.
  bool is_mixed() const { return has_seen_poll_ && has_seen_plain_election_; }
  // Replaces the expectation, until the next election with pre-votes.
  void Expect(bool pre_votes) { expects_pre_votes_ = pre_votes; }

 private:
  struct Server {
    int64_t stood_in = 0;                    // the term of its last election
    bool has_polled = false;                 // it has called an RPC of its own since then
    std::optional<sim::Nanos> own_reply_at;  // of the last such call
    std::optional<sim::Nanos> led_at;        // its last AppendEntries
  };

  std::map<sim::NodeId, Server> servers_;
  bool has_seen_election_ = false;
  bool has_seen_plain_election_ = false;
  bool has_seen_poll_ = false;
  bool expects_pre_votes_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_PRE_VOTE_WATCH_H_
