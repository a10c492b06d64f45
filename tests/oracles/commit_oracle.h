// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the commit index of leaders (Figure 2, Rules for Leaders, rule 4; section 5.4.2) and of
// followers (Figure 2, AppendEntries, rule 5).

#ifndef RAFTLAB_TESTS_ORACLES_COMMIT_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_COMMIT_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/oracles/log_oracle.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/term_oracle.h"

namespace tests {

class CommitOracle {
 public:
  CommitOracle(const LogOracle& logs, const Saves& saves, const Servers& servers)
      : logs_(logs),
        saves_(saves),
        servers_(servers),
        unsaved_(servers),
        followers_(servers),
        refusals_(servers) {}

  // --- Leaders. ---

  // A follower's success leaves. The follower holds the leader's entries through `through`, and the
  // last of them is of the leader's own term.
  void Acknowledged(int64_t term, sim::NodeId leader, sim::NodeId follower, int64_t through,
                    Moment now);
  // A follower refuses an AppendEntries of its leader.
  void Refused(const labrpc::Call& call, const SeenAppend& append, Moment now);
  // A leader sends a request with this prevLogIndex, or else a snapshot. It may get lost, but the
  // leader is not stuck if it tries something else.
  void Tried(sim::NodeId follower, int64_t term, std::optional<int64_t> previous);
  // Any reply reaches the caller. Fails the run if a leader gets the same refusal without end.
  void ReplyArrived(sim::NodeId follower, uint64_t call);
  // Start() on this server, called at `asked`, answered that the command is at `index`.
  void TookCommand(sim::NodeId leader, int64_t term, int64_t index, Moment asked);

  // An AppendEntries leaves. Checks that its leader_commit can be committed.
  void CheckLeaderCommit(sim::NodeId leader, sim::NodeId to, const SeenAppend& append, Moment now);
  // `node` is the first to apply `index`. Returns the term of the leader that committed the entry,
  // or of a later leader; 0 if unknown.
  // `term` is that of the ApplyMsg, which may be wrong.
  int64_t CheckCommitted(sim::NodeId node, int64_t index, int64_t term, Moment now);

  // No leader can have committed an entry after this index.
  int64_t MayBeCommittedThrough() const;

  // --- Followers. ---

  // A request arrives. REQUIRES: append.HasSaneIndices().
  void Arrived(sim::NodeId follower, sim::NodeId leader, const SeenAppend& append, Moment now);
  void Arrived(sim::NodeId follower, const SeenSnapshot& snapshot, Moment now);
  // `node` applies `index`, which was applied before.
  void CheckMayApply(sim::NodeId node, int64_t index, Moment now) const;
  // The largest commit index that the server can have.
  int64_t MayHaveCommitted(sim::NodeId node) const;

 private:
  // A follower's last refusal.
  struct Refusal {
    uint64_t call = 0;
    sim::NodeId leader = 0;
    int64_t term = 0;
    int64_t previous = 0;  // the request's prevLogIndex
    int64_t through = 0;
    int times = 0;  // in a row, with this prevLogIndex
    int heard = 0;  // at least so many of them have reached the leader
    Moment at;
  };
  struct Acknowledgement {
    int64_t through = 0;
    Moment at;
  };
  // The successes of one leader's term.
  struct Majority {
    sim::NodeId leader = 0;
    std::map<sim::NodeId, Acknowledgement> followers;
    int64_t with_leader = 0;     // a majority that includes the leader holds this much
    int64_t without_leader = 0;  // a majority of followers alone holds this much
  };
  // The first command that a leader took after a save. It is unsaved until the next save.
  struct Unsaved {
    int64_t term = 0;
    int64_t index = 0;
    Moment given;
  };
  struct Told {
    int64_t commit = 0;   // largest leader_commit of this term and all earlier ones
    int64_t through = 0;  // largest index that this term's leader has shown
  };
  struct Follower {
    std::map<int64_t, Told> told;  // by term
    int64_t may_apply = 0;
    // The last AppendEntries, for failure messages.
    sim::NodeId leader = 0;
    int64_t leader_commit = 0;
    int64_t through = 0;
    Moment at;
    int64_t has_led_through = 0;  // may have committed this much as a leader
    int64_t led_term = 0;         // the last term that it has led
  };

  Follower& Of(sim::NodeId node) { return followers_[node]; }
  // The largest index that the leader of this term can have committed by now.
  int64_t MayBeCommitted(int64_t term, const Majority& majority) const;
  // The newest term in which a leader can have committed the index; 0 if there is none.
  int64_t CommittedBy(int64_t index) const;
  void Tell(sim::NodeId follower, int64_t term, int64_t commit, int64_t through);
  // `claim` is the beginning of a sentence; `entry_term` is 0 if unknown.
  void FailCommitted(const std::string& claim, int64_t index, int64_t entry_term,
                     int64_t leader_term) const;
  // What the followers have answered to that leader about `index`.
  std::string DescribeReplies(int64_t leader_term, int64_t index) const;

  const LogOracle& logs_;
  const Saves& saves_;
  const Servers servers_;
  std::map<int64_t, Majority> majorities_;  // by leader's term
  PerServer<std::optional<Unsaved>> unsaved_;
  PerServer<Follower> followers_;
  PerServer<Refusal> refusals_;  // the last one of each follower
  int64_t newest_leader_ = 0;    // term
  int64_t known_committed_ = 0;  // the largest index that was found possible
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_COMMIT_ORACLE_H_
