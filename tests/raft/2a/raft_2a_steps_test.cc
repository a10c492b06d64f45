// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: checks of the page's steps. They give no points, and need none of the later steps.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/step_failure.h"

namespace tests {
namespace {

using labrpc::Call;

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
    FailStep(cluster, raft_rules::kVoteResetsTimer,
             absl::StrFormat(
                 "n0 has not heard from any other server, but is in term %d after only %.1f s",
                 term, Seconds(world.now())),
             raft_guesses::kStepReset.Text(), /*marks=*/{},
             {.citation = "A candidate votes for itself, and then waits a whole timeout for the "
                          "other votes (section 5.2)."});
  }
}

LAB_TEST(Step2A, TimeoutsDiffer, 0, "The servers time out at different moments") {
  Cluster cluster(world, {.servers = 3});
  for (int server = 0; server < cluster.size(); ++server) cluster.Disconnect(server);
  const auto are_apart = [&cluster] {
    std::set<std::pair<int64_t, int64_t>> terms_and_calls;  // with PreVote, only the calls change
    for (int server = 0; server < cluster.size(); ++server)
      terms_and_calls.emplace(cluster.GetState(server)->term, cluster.network().sent(server));
    return terms_and_calls.size() > 1;
  };
  // Equal timers may expire between two questions, so one difference proves nothing.
  bool were_apart = false;
  for (const absl::Time end = sim::Now() + raft_rules::kElection.time(); sim::Now() < end;
       SleepMillis(5)) {
    const bool is_second_look = std::exchange(were_apart, are_apart());
    if (is_second_look && were_apart) return;
  }
  FailStep(cluster, raft_rules::kElection,
           absl::StrFormat("all three servers have timed out at the same moments for %s, so each "
                           "would always vote for itself (section 5.2)",
                           raft_rules::kElection.Shown()),
           raft_guesses::kSplitVotes.Text());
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

// n1 gets several terms ahead of n0, and then only the calls of `caller` to the other one travel. Both
// have timed out, so neither may disregard a request for the sake of a leader.
void LetOneGetAhead(Cluster& cluster, Director& director, int caller) {
  director.LoseAll();
  AwaitTimeoutOf(cluster, director, 0);
  cluster.Pause(0);
  for (int term = 0; term < 5; ++term) AwaitTimeoutOf(cluster, director, 1);
  director.SetRule([caller](const Call& call) {
    return IsBetween(call, caller, 1 - caller) ? Fate::kDeliver : Fate::kLose;
  });
  cluster.Resume(0);
}

LAB_TEST(Step2A, AdoptsTerm, 0, "A voter adopts the candidate's term") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  LetOneGetAhead(cluster, director, /*caller=*/1);
  const auto answers = [](const Call& call) { return IsReply(call, kRequestVote); };
  if (!LeavesWithin(director, raft_rules::kElection.time(), answers)) {
    // With PreVote, n1 may never get the permission to stand.
    if (director.LastSent([](const Call& call) { return IsReply(call); }) != nullptr) return;
    FailStep(cluster, raft_rules::kElection,
             absl::StrFormat("n0 replied to no RequestVote in %s", raft_rules::kElection.Shown()),
             "");
  }
  const Call& call = *director.LastSent(answers);
  if (ReadVoteReply(call).term >= ReadVoteRequest(call).term) return;
  FailStep(cluster, raft_rules::kNewestTerm,
           absl::StrFormat("n0 replied to a RequestVote for term %d with the older term %d",
                           ReadVoteRequest(call).term, ReadVoteReply(call).term),
           "", /*marks=*/{},
           {.citation = "Adopt a newer term first, and then reply with it (Figure 2, Rules for All "
                        "Servers, rule 2)."});
}

LAB_TEST(Step2A, LearnsFromReply, 0, "A candidate adopts the newer term in a reply") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  LetOneGetAhead(cluster, director, /*caller=*/0);
  const auto has_newer_term = [](const Call& call) {
    return IsReply(call, kRequestVote) && ReadVoteReply(call).term > ReadVoteRequest(call).term;
  };
  // With PreVote, n1 has stayed in its first term.
  if (LeavesWithin(director, raft_rules::kTimerRuns.time(), has_newer_term))
    director.CheckAdopts(Call(*director.LastSent(has_newer_term)));
}

LAB_TEST(Step2A, GrantsVote, 0, "A former candidate grants its vote in a new term") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  director.LoseAll();
  for (int server = 0; server < cluster.size(); ++server) AwaitTimeoutOf(cluster, director, server);
  director.Heal();
  const auto grants = [](const Call& call) {
    return IsReply(call, kRequestVote) && ReadVoteReply(call).vote_granted;
  };
  if (LeavesWithin(director, raft_rules::kElection.time(), grants)) return;
  FailStep(cluster, raft_rules::kElection,
           absl::StrFormat("no server granted a vote in %s", raft_rules::kElection.Shown()),
           raft_guesses::kStepGrant.Text());
}

// Nobody wins, because all votes are lost. The oracle checks each of them.
LAB_TEST(Step2A, OneVote, 0, "A server votes once in a term, for itself or for another") {
  sim::Enforce(raft_rules::kOneVote);
  sim::Enforce(raft_rules::kOldTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  director.SetRule([](const Call& call) {
    if (IsReply(call, kRequestVote)) return Fate::kLose;
    return IsRequest(call, kRequestVote) ? Fate::kHold : Fate::kDeliver;
  });
  for (int round = 0; round < 2 * cluster.size(); ++round) {
    // The others begin the same terms as each other, and the paused server is still free to vote in them.
    const int voter = round % cluster.size();
    cluster.Pause(voter);
    SleepMillis(2000);
    cluster.Resume(voter);
    std::vector<Call> requests = cluster.network().Held();
    std::erase_if(requests, [](const Call& call) { return !IsRequest(call, kRequestVote); });
    if (round >= cluster.size()) std::ranges::reverse(requests);  // the old terms come last
    for (const Call& request : requests) director.Deliver(request);
  }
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

// Without heartbeats, one leader follows another. The oracle checks each claim of leadership.
LAB_TEST(Step2A, LeaderStepsDown, 0, "A leader that adopts a newer term becomes a follower") {
  Cluster cluster(world, {.servers = 3});
  for (const absl::Time end = sim::Now() + raft_rules::kElection.time(); sim::Now() < end;
       SleepMillis(20)) {
    for (int server = 0; server < cluster.size(); ++server) cluster.GetState(server);
  }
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
