// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: checks of the page's steps. They give no points, and need none of the later steps.

#include <cstddef>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/step_failure.h"

namespace tests {
namespace {

using labrpc::Call;

// True if a matching message has left, or leaves within `limit`.
bool LeavesWithin(Director& director, absl::Duration limit, const Director::Filter& filter) {
  const auto has_left = [&, next = size_t{0}]() mutable {
    while (next < director.sent().size()) {
      if (filter(director.sent()[next++])) return true;
    }
    return false;
  };
  return director.TryAwait(has_left, limit);
}

// Waits until the election timer of a disconnected server expires.
void AwaitTimeoutOf(Cluster& cluster, Director& director, int server) {
  const int64_t term = cluster.GetState(server)->term;
  const size_t from = director.sent().size();
  const auto stands = [&] {
    SleepMillis(20);
    // With PreVote, a server makes calls but stays in its term.
    return cluster.GetState(server)->term > term || director.HasCalled(server, from);
  };
  if (director.TryAwait(stands, raft_rules::kTimerRuns.time())) return;
  FailStep(cluster, raft_rules::kTimerRuns,
           absl::StrFormat(
               "n%d has not heard from a leader for %s, but GetState() reports no term above %d",
               server, raft_rules::kTimerRuns.Shown(), term),
           raft_guesses::kStepTimer.Text());
}

LAB_TEST(Step2A, TimerExpires, 0, "A server without a leader keeps starting elections") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  cluster.Disconnect(0);
  AwaitTimeoutOf(cluster, director, 0);
  AwaitTimeoutOf(cluster, director, 0);
}

LAB_TEST(Step2A, CandidateWaits, 0, "A candidate waits for a whole timeout") {
  constexpr int kMostTerms = 30;
  const absl::Duration watched = kMostTerms * raft_rules::kVoteResetsTimer.time();
  Cluster cluster(world, {.servers = 3});
  cluster.Disconnect(0);
  for (const absl::Time end = sim::Now() + watched; sim::Now() < end; SleepMillis(50)) {
    const int64_t term = cluster.GetState(0)->term;
    if (term <= kMostTerms) continue;
    FailStep(
        cluster, raft_rules::kVoteResetsTimer,
        absl::StrFormat("n0 has not heard from any other server, but is in term %d after only %.1f "
                        "s. A candidate votes for itself, and then waits a whole timeout for the "
                        "other votes (section 5.2)",
                        term, Seconds(world.now())),
        raft_guesses::kStepReset.Text());
  }
}

LAB_TEST(Step2A, AsksForVotes, 0, "A candidate asks every other server for its vote") {
  const sim::Rule& rule = raft_rules::kElection;
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  director.LoseAll();
  const auto asks = [](const Call& call) { return IsRequest(call, kRequestVote); };
  if (!LeavesWithin(director, rule.time(), asks)) {
    FailStep(cluster, rule, absl::StrFormat("no server sent a RequestVote in %s", rule.Shown()),
             raft_guesses::kStepAsk.Text());
  }
  const int candidate = director.LastSent(asks)->from;
  const int64_t term = ReadVoteRequest(*director.LastSent(asks)).term;
  if (term < 1) {
    FailStep(cluster, raft_rules::kLeadOwnTerm,
             absl::StrFormat("n%d asked for votes in term %d, but the first election begins term 1",
                             candidate, term),
             raft_guesses::kStepRequest.Text());
  }
  for (const int voter : {cluster.After(candidate), cluster.After(candidate, 2)}) {
    const auto asks_voter = [&](const Call& call) {
      return asks(call) && IsBetween(call, candidate, voter);
    };
    if (LeavesWithin(director, rule.time(), asks_voter)) continue;
    FailStep(cluster, rule,
             absl::StrFormat("n%d started an election, but did not ask n%d for its vote in %s",
                             candidate, voter, rule.Shown()),
             raft_guesses::kStepAsk.Text());
  }
}

LAB_TEST(Step2A, AdoptsTerm, 0, "A voter adopts the candidate's term") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const auto answers = [](const Call& call) { return IsReply(call, kRequestVote); };
  if (!LeavesWithin(director, raft_rules::kElection.time(), answers)) {
    FailStep(
        cluster, raft_rules::kElection,
        absl::StrFormat("no server replied to a RequestVote in %s", raft_rules::kElection.Shown()),
        "");
  }
  cluster.CheckReplyTerms();
}

LAB_TEST(Step2A, GrantsVote, 0, "A voter grants its vote") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const auto grants = [](const Call& call) {
    return IsReply(call, kRequestVote) && ReadVoteReply(call).vote_granted;
  };
  if (LeavesWithin(director, raft_rules::kElection.time(), grants)) return;
  FailStep(cluster, raft_rules::kElection,
           absl::StrFormat("no server granted a vote in %s", raft_rules::kElection.Shown()),
           raft_guesses::kStepGrant.Text());
}

LAB_TEST(Step2A, WinsElection, 0, "Two of three servers elect a leader") {
  Cluster cluster(world, {.servers = 3});
  cluster.Disconnect(2);
  for (const absl::Time end = sim::Now() + raft_rules::kElection.time(); sim::Now() < end;
       SleepMillis(50)) {
    if (cluster.Leads(0) || cluster.Leads(1)) return;
  }
  FailStep(
      cluster, raft_rules::kElection,
      absl::StrFormat("n0 and n1 are a majority of three servers, but neither became leader in %s",
                      raft_rules::kElection.Shown()),
      raft_guesses::kStepCount.Text());
}

LAB_TEST(Step2A, SendsHeartbeats, 0, "A leader sends a heartbeat to each follower") {
  const sim::Rule& rule = raft_rules::kHeartbeatRate;
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  cluster.AwaitOneLeader();
  SleepMillis(1000);  // a late candidate may still disturb the first election
  const int leader = cluster.AwaitOneLeader();
  for (const int follower : {cluster.After(leader), cluster.After(leader, 2)}) {
    const auto is_heartbeat = [=](const Call& call) {
      return IsRequest(call, kAppendEntries) && IsBetween(call, leader, follower);
    };
    if (LeavesWithin(director, absl::Seconds(1), is_heartbeat)) continue;
    FailStep(cluster, rule,
             absl::StrFormat("n%d became leader, but sent n%d no AppendEntries", leader, follower),
             raft_guesses::kStepLead.Text());
  }
}

}  // namespace
}  // namespace tests
