// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 2 (tests/oracles/situations.h). The watch knows a server only as
// its last messages have shown it. That is good enough, because no verdict depends on it.

#ifndef RAFTLAB_TESTS_ORACLES_SITUATIONS_WATCH_H_
#define RAFTLAB_TESTS_ORACLES_SITUATIONS_WATCH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "labrpc/network.h"
#include "raft/apply.h"
#include "raft/program.h"
#include "tests/oracles/diagnosis/recent_history.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"
#include "tests/oracles/situations/log_tree.h"

namespace tests {

class SituationWatch {
 public:
  // Without `steady`, the RPCs of stage 2E are a student's own.
  SituationWatch(const Servers& servers, bool steady, const std::optional<std::set<int>>& founders);

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call, MessageReader& reader);

  void Booted(sim::NodeId node);
  void Applied(sim::NodeId node, const raft::ApplyMsg& msg);
  // The service gives its Raft a snapshot.
  void Compacted(sim::NodeId node, int64_t index);
  // The answers of GetState(), Start(), a change of the members, and StartRead().
  void Says(sim::NodeId node, int64_t term, bool leads);
  void Started(sim::NodeId node, const raft::StartReply& reply);
  void Changed(sim::NodeId node, const raft::StartReply& reply);
  void BeganRead(sim::NodeId node);

 private:
  using Rpc = diagnosis::Rpc;
  enum class Role : uint8_t { kFollower, kCandidate, kLeader };
  enum class Removal : uint8_t { kNone, kByEntries, kBySnapshot };

  struct Request {
    uint64_t id = 0;
    Rpc rpc = Rpc::kAppend;
    sim::NodeId from = 0;
    sim::NodeId to = 0;
    int64_t term = 0;
    Position previous = {};  // only of AppendEntries
    Position last = {};      // the last entry that it covers, or that the candidate has
    int64_t commit = 0;
    SeenReply reply = {};
  };
  struct Server {
    int64_t term = 0;
    int64_t newest_request = 0;  // the term of one for its vote, perhaps not handled yet
    Role role = Role::kFollower;
    std::optional<sim::NodeId> vote;  // in this term
    bool has_restarted_since_vote = false;
    bool awaits_leader = false;          // has granted a vote, and heard no leader since
    bool has_answered_pre_vote = false;  // and heard no leader since
    bool has_votes = false;              // of others, in this term
    bool hands_over = false;
    Position end;
    int64_t compacted = 0;
    Removal removal = Removal::kNone;  // if that was the last change of its log
    int lives = 0;
    std::optional<Position> led_through;  // the end of its log when it last led in this life
    int64_t own_change = 0;               // the index of its last change as leader of this term
    std::map<sim::NodeId, int64_t> acknowledged;  // by follower, in this term
  };

  // Returns null for an RPC that a student has added.
  Request* RequestOf(const labrpc::Call& call, MessageReader& reader);
  void Reaches(sim::NodeId node, int64_t term);
  void Leads(sim::NodeId node, int64_t term);
  void LeaderHas(sim::NodeId node, Position entry);

  // Elections: watch_elections.cc.
  void Stands(const Request& request);
  void VoteRequestArrived(const Request& request);
  void VoteReplyLeft(const Request& request);
  void VoteReplyArrived(const Request& request);

  // Logs: watch_logs.cc.
  void LeaderArrived(const Request& request);
  void EntriesArrived(const Request& request);
  void SnapshotArrived(const Request& request);
  void Accepted(const Request& request);
  void LeaderGotReply(const Request& request);
  void NoteMembers(sim::NodeId leader, const SeenAppend& append);

  const int count_;
  const bool steady_;
  PerServer<Server> servers_;
  LogTree logs_;
  std::vector<Request> requests_ = std::vector<Request>(256);  // the newest ones, by id
  std::map<int64_t, sim::NodeId> first_candidates_;            // by term
  std::set<sim::NodeId> restarted_;                            // since the last election
  int64_t newest_leader_ = 0;                                  // a term
  Position applied_;                                           // the last entry, by any server
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_SITUATIONS_WATCH_H_
