// Part of Raftlab, under the MIT License (see LICENSE).
//
// Knows the members of the cluster in each log, and so which servers are a majority. Checks the
// rules of stages 2F and 2G. The sections are those of Ongaro's dissertation, "Consensus: Bridging Theory
// and Practice", chapter 4.
//
// In a cluster that never changes, all servers are voters, and there is nothing to check.
//
// The oracle sees a members entry when it leaves a leader. Some entries never do: a leader may crash
// first, and a sole voter may commit an entry and replace it with a snapshot. The oracle guesses such an
// entry from the call that has caused it. A guess only ever allows more, because a solution may choose
// between several forms of the entry. An accusation needs a log whose entries have all been seen.

#ifndef RAFTLAB_TESTS_ORACLES_MEMBERS_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_MEMBERS_ORACLE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/members.h"
#include "sim/world/world.h"
#include "tests/oracles/log_oracle.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests {

// A change, which returns the new members. Of all permitted forms, they need the fewest majorities.
using ChangeOfMembers = std::function<raft::Members(raft::Members)>;
ChangeOfMembers ChangeBy(raft::Change change, int server);
ChangeOfMembers ReplacementBy(const std::set<int>& voters);  // 2G

class MembersOracle {
 public:
  // `founders` are the first voters, numbered from the cluster's first server. Without them, the
  // members never change.
  MembersOracle(const LogOracle& logs, const Servers& servers,
                const std::optional<std::set<int>>& founders);

  bool may_change() const { return founders_.has_value(); }

  // --- Elections. ---

  // A RequestVote leaves. The members at the end of the candidate's log decide about this election.
  void Campaigned(sim::NodeId candidate, const SeenVote& vote);
  // The voters among some servers.
  struct Share {
    int present = 0;
    int all = 0;
    const char* noun = "servers";  // "voters" if the members may change
    bool is_majority() const { return 2 * present > all; }
  };
  // The share of these servers in the candidate's election; a majority if the voters are unknown. In
  // a joint phase, the share of the voters that do not agree, if there are such.
  Share ShareOf(const std::vector<sim::NodeId>& servers, int64_t term, sim::NodeId candidate) const;
  // True if this server may be the only voter. Then it leads without a message.
  bool MayBeAlone(sim::NodeId node) const;

  // --- Changes. REQUIRES for the functions below: may_change(). ---

  // A leader's AppendEntries leaves.
  void Sent(sim::NodeId leader, const SeenAppend& append, Moment now);
  // An InstallSnapshot leaves, with these members in its data.
  void Sent(sim::NodeId leader, const SeenSnapshot& snapshot,
            const std::optional<raft::Members>& members, Moment now);
  // ChangeMembers() or ReplaceVoters() is about to be called on this server.
  void AskedToChange(sim::NodeId node, ChangeOfMembers step);
  // It has returned, and no change has begun.
  void Refused(sim::NodeId node);
  // It has returned, and the change is at `index`. Returns the new members as text.
  std::string Began(sim::NodeId node, int64_t term, int64_t index);

  // --- Commits. ---

  // A follower's success leaves, as in CommitOracle.
  void Acknowledged(int64_t term, sim::NodeId leader, sim::NodeId follower, int64_t through);
  // An AppendEntries leaves. Checks that its leader_commit can be committed.
  void CheckLeaderCommit(sim::NodeId leader, const SeenAppend& append, Moment now);
  // `node` is the first to apply `index`. Returns the term of the leader that committed the entry,
  // or of a later leader; 0 if unknown.
  int64_t CheckCommitted(sim::NodeId node, int64_t index, Moment now);

 private:
  struct Change {
    int64_t index = 0;
    raft::Members members;
    Moment at;
    bool follows_gap = false;  // an entry that no message has shown may have changed the members
  };
  // The time of one leader.
  struct Reign {
    sim::NodeId leader = 0;
    int64_t begin = 0;  // the first index of its own entries
    // The members entries of its log: the last one before the reign, and those of its own that messages
    // have shown. Empty if the first one is unknown.
    std::vector<Change> changes;
    std::map<int64_t, raft::Members> guesses;  // by index: changes that no message has shown
    std::map<sim::NodeId, int64_t> acknowledged;
  };

  Reign& ReignOf(int64_t term, sim::NodeId leader);
  // The members at the end of this log, or nothing if unknown.
  std::optional<raft::Members> MembersAt(Position end) const;
  // The leader's last members, whether seen or guessed. REQUIRES: `reign.changes` is not empty.
  static const raft::Members& LatestOf(const Reign& reign);
  // The members if this leader has begun the change that it was asked for.
  std::optional<raft::Members> AfterPending(const Reign& reign) const;
  bool IsMajority(const Reign& reign, const raft::Members& members, int64_t index) const;
  // True if any leader can have committed these members, which stand before `index`.
  bool MayHaveCommitted(const raft::Members& members, int64_t index) const;
  // True if the leader can have committed its log through `index`.
  bool MayCommit(const Reign& reign, int64_t index) const;
  // The newest term in which a leader can have committed the index; 0 if there is none.
  int64_t CommittedBy(int64_t index) const;
  // A leader may have saved these members, even if it crashes before a message shows them.
  void NoteIfAlone(const raft::Members& members);
  // A message shows a members entry of the leader's own term, after the entry at `previous`.
  void Appended(int64_t term, Reign& reign, Position previous, Change change);
  void CheckChange(int64_t term, const Reign& reign, const Change& change) const;
  void FailCommitted(const std::string& claim, int64_t index) const;

  const LogOracle& logs_;
  const Servers servers_;
  const std::optional<std::set<int>> founders_;
  std::vector<std::pair<Position, raft::Members>> entries_;  // all members entries, by index
  std::map<std::pair<int64_t, sim::NodeId>, std::optional<raft::Members>>
      elections_;                                   // by candidate
  std::map<int64_t, Reign> reigns_;                 // by term
  std::map<sim::NodeId, ChangeOfMembers> pending_;  // asked for, and not answered
  std::set<sim::NodeId> alone_;  // servers that were the only voter of some members
  int64_t known_committed_ = 0;  // the largest index that was found possible
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_MEMBERS_ORACLE_H_
