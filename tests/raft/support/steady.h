// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks for the tests of 2E: a leader stays as long as a majority hears it, gives way when no
// majority answers it, and hands over when it is asked to. The later electives use them, too.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_STEADY_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_STEADY_H_

#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "sim/failure.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {

// One leader in one term.
struct Reign {
  int leader = 0;
  int64_t term = 0;
};

// Waits until one leader has led for a second, and all servers have applied a command.
Reign AwaitCalm(Cluster& cluster);

// From now on, only these pairs of servers reach each other. Cluster::HealAll() ends this.
void LinkOnly(Cluster& cluster, const std::vector<std::pair<int, int>>& links);

// Checks for this time that the leader keeps its term, and that `servers` servers apply its
// commands. `why` explains the failure.
void CheckStays(Cluster& cluster, const Reign& reign, absl::Duration time, int servers,
                const sim::Explanation& why);
// Checks that the server does not lead, though it did when its links were cut, `seconds` ago.
void CheckGaveWay(Cluster& cluster, const Reign& reign, int seconds);
// Waits as long as a leader without a majority may stay, and calls CheckGaveWay.
void AwaitStepDown(Cluster& cluster, const Reign& reign);
// Waits until a connected server leads. Fails for raft_rules::kHardElection with `why`.
void AwaitElected(Cluster& cluster, const sim::Explanation& why);
// Asks the leader to hand over, and waits until `successor` leads the next term. Fails after 2 s.
Reign AwaitTransfer(Cluster& cluster, const Reign& reign, int successor);

// The voters of a cluster without founders.
std::set<int> AllServers(const Cluster& cluster);
// True for a reply that grants a PreVote.
bool GrantsPreVote(const labrpc::Call& call);
// Waits as long as a leader without a majority may stay. Returns false if `server` still leads.
bool TryAwaitStepDown(Cluster& cluster, Director& director, int server);

// Leaves a leader exactly one voter short of a majority. Servers that are not among the voters
// stay with the leader, because a wrong Raft may count them.
//
// A solution may count commits, replies, pre-votes and votes with four different formulas, so each
// of them meets the boundary alone. An even number of voters exposes a quorum that is too small,
// and an odd number one that is too large.
class ShortQuorum {
 public:
  // Sets a rule that loses all messages of the missing voters.
  // REQUIRES: all servers are connected, and there are at least two voters.
  ShortQuorum(Cluster& cluster, Director& director, const Reign& reign,
              const std::set<int>& voters);

  // Gives the leader a command. Checks that the leader steps down, and that nothing has been applied
  // since the voters went missing. `commit_rule` is the stage's rule for commits.
  void CheckLeaderGivesUp(const sim::Rule& commit_rule);
  // Lets only `candidate` campaign: first without the pre-votes of the missing voters, and then with
  // their pre-votes but without their votes. The oracles judge. REQUIRES: no server leads.
  void LetCampaign(int candidate);
  // Removes the rule, and disconnects all missing voters but one, which leaves a bare majority.
  void LeaveBareMajority();

 private:
  void WithholdPreVotes(int candidate);
  void WithholdVotes(int candidate);

  Cluster& cluster_;
  Director& director_;
  const Reign reign_;
  const std::set<int> voters_;
  const std::set<int> missing_;
  const int64_t committed_before_;
};

// Takes the leader through all steps of a ShortQuorum of these voters, and checks that the bare
// majority commits a command. Connects all servers again.
void CheckBoundary(Cluster& cluster, Director& director, const Reign& reign,
                   const std::set<int>& voters);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_STEADY_H_
