// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: elections in which the test controls every message. Section 5.2.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using labrpc::Call;

// With pre-votes, a leader may step down and stay in its term. It still has voted for itself.
void AskFormerLeader(Cluster& cluster, Director& director, int leader, int64_t term) {
  director.LimitPreVotes([](const Call&) { return false; });
  SleepMillis(3000);
  const Call* request = director.LastSent([=](const Call& call) {
    return call.to == leader && IsRequest(call, kRequestVote) && ReadVoteRequest(call).term == term;
  });
  if (request != nullptr) cluster.network().Repeat(*request);
  SleepMillis(30);  // the oracles check the reply
}

// Two servers that hear nothing campaign in the same term, and both reach the previous leader. It
// votes for the first candidate, which becomes leader and sends a heartbeat. Then the request of
// the second candidate arrives. Returns false if the two never campaigned in the same term.
bool SecondCandidateIsRefused(Cluster& cluster, Director& director) {
  const int voter = cluster.AwaitOneLeader();
  director.Depose(voter, cluster.After(voter));
  const int64_t shared = director.ShareTerms(cluster.After(voter), cluster.After(voter, 2));
  director.Forget();
  director.LetStandTogether(cluster.After(voter), cluster.After(voter, 2));
  int winner = -1;
  director.SetRule([&winner, voter, shared](const Call& call) {
    // A candidate may repeat the requests of its last election.
    if (call.method == kRequestVote && ReadVoteRequest(call).term <= shared) return Fate::kLose;
    if (call.from == voter || call.to != voter) return Fate::kLose;
    if (!IsRequest(call, kRequestVote)) return Fate::kDeliver;
    if (winner == -1) winner = call.from;
    return call.from == winner ? Fate::kDeliver : Fate::kHold;
  });
  int64_t term = 0;
  const bool has_won = director.TryAwait([&] {
    const Call* answer = director.LastSent([&](const Call& call) {
      return call.from == winner && call.to == voter && IsReply(call, kAppendEntries);
    });
    if (winner == -1 || answer == nullptr) return false;
    term = ReadAppendRequest(*answer).term;
    return term == ReadAppendReply(*answer).term;
  });
  if (!has_won)
    return director.TryAgain(
        "the first candidate that asked the voter won");  // the voter's own elections kept its term ahead
  const auto asks = [&](const Call& call) {
    return IsRequest(call, kRequestVote) && ReadVoteRequest(call).term >= term;
  };
  const auto has_asked = [&] { return director.FindHeld(asks).has_value(); };
  if (!director.TryAwait(has_asked, raft_rules::kTimerRuns.time()))
    return director.TryAgain("a second server started an election");
  const Call request = *director.FindHeld(asks);
  if (ReadVoteRequest(request).term != term)
    return director.TryAgain("two isolated servers became candidates in the same term");
  const VoteReply reply = ReadVoteReply(director.DeliverAndAwaitReply(request));
  if (reply.vote_granted) {
    cluster.Accuse(voter, raft_rules::kOneVote,
                   absl::StrFormat("n%d granted its vote in term %d to n%d, then received a "
                                   "heartbeat from that leader, and also voted for n%d",
                                   voter, term, winner, request.from),
                   {.citation = "A heartbeat in the current term must not clear votedFor. One vote "
                                "per term (section 5.2)."});
  }
  // A voter may refuse every candidate while it hears its leader (section 6). So the request comes
  // again and again, until the voter misses its leader. The oracles check the replies.
  director.LoseAll();
  const size_t from = director.sent().size();
  director.TryAwait(
      [&] {
        const bool misses_leader = director.HasCalled(voter, from);
        cluster.network().Repeat(request);
        SleepMillis(30);
        return misses_leader;
      },
      absl::Seconds(5));
  if (director.has_pre_votes()) AskFormerLeader(cluster, director, winner, term);
  return true;
}

LAB_TEST(Raft2A, VoteOutlastsHeartbeat, 4, "A heartbeat does not clear a vote") {
  sim::Enforce(raft_rules::kOneVote);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a second candidate asks a voter after the winner's heartbeat");
  director.Retry([&] { return SecondCandidateIsRefused(cluster, director); });
}

// The previous leader is paused while two servers stand for election, term after term. Then it gets
// the requests of both candidates for one term at the same moment.
LAB_TEST(Raft2A, TwoCandidatesAtOnce, 2, "Two candidates ask one voter at the same moment") {
  sim::Enforce(raft_rules::kOneVote);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "two candidates ask one voter at the same moment");
  // With pre-votes, two candidates seldom meet in other tests. So this one plays more rounds.
  const auto rounds = [&] { return director.has_pre_votes() ? 30 : 10; };
  for (int round = 0; round < rounds() && director.HasTimeForRound(); ++round) {
    director.Retry([&] {
      const int voter = director.AwaitSettledLeader();
      // A leader may disregard both candidates (section 6).
      if (round % 2 == 1 || round >= 10) {
        director.Depose(voter, cluster.After(voter));
        director.ShareTerms(cluster.After(voter), cluster.After(voter, 2));
      }
      cluster.Pause(voter);
      const std::vector<Call> requests = director.HoldRivalRequests(voter, 0, absl::Seconds(10));
      for (const Call& request : requests) director.Deliver(request);
      cluster.Resume(voter);
      SleepMillis(20);  // the oracles check votes in every run
      return !requests.empty() ||
             director.TryAgain("two isolated servers became candidates in the same term");
    });
    director.Heal();
  }
}

// Section 5.2: only a new term frees the votes.
LAB_TEST(Raft2A, SplitVote, 2, "Two candidates that voted for themselves try again") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "two candidates split the vote");
  director.SplitVote();
  director.Heal();
  AwaitElected(
      cluster,
      {.advice = "Two of three servers can reach each other, and both had voted for themselves.",
       .citation = "A candidate begins a new term after each timeout (Figure 2, Rules for "
                   "Candidates, rule 4)."});
}

// Figure 2, Rules for Candidates, rule 4. With pre-votes, an election rarely fails by chance.
LAB_TEST(Raft2A, LostElections, 2, "A candidate that gets no replies tries again") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  director.LoseAll();
  SleepMillis(5000);
  director.Heal();
  cluster.AwaitOneLeader();
}

LAB_TEST(Raft2A, LateVote, 4, "A late vote does not count in a newer term") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a vote arrives during the next election");
  director.Retry([&] {
    const int candidate = cluster.After(cluster.AwaitOneLeader());
    const int voter = cluster.After(candidate);
    int64_t granted = 0;  // term of the only granted vote, which is held
    director.SetRule([&granted, candidate, voter](const Call& call) {
      if (IsRequest(call, kRequestVote) && granted > 0) return Fate::kLose;
      if (call.from == voter && call.to == candidate && IsRequest(call)) return Fate::kDeliver;
      if (call.from != candidate || call.to != voter) return Fate::kLose;
      if (!IsReply(call, kRequestVote) || !ReadVoteReply(call).vote_granted) return Fate::kDeliver;
      if (granted > 0) return Fate::kLose;
      granted = ReadVoteRequest(call).term;
      return Fate::kHold;
    });
    director.AwaitVotes(
        candidate, {voter}, [&] { return granted > 0; },
        absl::StrFormat("n%d, which has no leader, received a vote from n%d", candidate, voter));
    const Call vote =
        *director.FindHeld([](const Call& call) { return IsReply(call, kRequestVote); });
    const auto asks_again = [&](const Call& call) {
      return call.from == candidate && IsRequest(call, kRequestVote) &&
             ReadVoteRequest(call).term > granted;
    };
    director.AwaitVotes(
        candidate, {}, [&] { return director.LastSent(asks_again) != nullptr; },
        absl::StrFormat("n%d started a second election", candidate));

    director.Deliver(vote);
    for (int look = 0; look < 5; ++look) {
      const auto state = cluster.GetState(candidate);
      if (state.has_value() && state->is_leader) {
        cluster.Accuse(
            candidate, raft_rules::kMajorityVote,
            absl::StrFormat("n%d leads term %d with only its own vote: n%d voted for it in term "
                            "%d, and that reply arrived after the next election had begun",
                            candidate, state->term, voter, granted),
            {.citation = "A vote counts only in its own election: when a reply arrives, compare "
                         "the term of its request with the current term (section 5.2)."});
      }
      SleepMillis(20);
    }
    return true;
  });
}

// Votes travel only within each half of the cluster, so a candidate is at least one vote short.
// Pre-votes travel freely, or they would prevent the elections.
LAB_TEST(Raft2A, DistinctVoters, 4, "Half of the servers are no majority") {
  constexpr int kHalf = 3;
  constexpr int kElections = 3;
  constexpr sim::Nanos kLongestRetry = 210'000'000;
  std::map<std::pair<int, int64_t>, std::set<int>> voters;  // by candidate and term
  std::map<int, int> near_wins;                             // by candidate
  std::set<int> to_ask;                                     // they have just got a vote
  Cluster cluster(world, {.servers = 2 * kHalf});
  Director director(cluster, "a candidate gets the votes of exactly half of the servers");
  cluster.AwaitOneLeader();
  director.SetRule([&](const Call& call) {
    if (call.method != kRequestVote || call.from / kHalf != call.to / kHalf) return Fate::kLose;
    if (IsRequest(call) || !ReadVoteReply(call).vote_granted) return Fate::kDeliver;
    const int64_t term = ReadVoteRequest(call).term;
    std::set<int>& granted = voters[{call.from, term}];
    const bool is_first = granted.insert(call.to).second;
    // In some terms, a vote waits until its candidate may have asked again, and so counts twice.
    if (is_first && term % 3 == 0) return Fate::kHold;
    if (is_first && std::ssize(granted) == kHalf - 1) ++near_wins[call.from];
    to_ask.insert(call.from);
    return Fate::kDeliver;
  });
  const auto has_nearly_won = [&](int times) {
    SleepMillis(20);
    const auto is_due = [&](const Call& vote) {
      return world.now() - vote.sent_at > kLongestRetry;
    };
    while (const std::optional<Call> vote = director.FindHeld(is_due)) {
      director.Deliver(*vote);
      to_ask.insert(vote->from);
    }
    // GetState() fails if the server leads without a majority.
    for (const int candidate : std::exchange(to_ask, {})) cluster.GetState(candidate);
    return std::ranges::any_of(near_wins, [=](const auto& row) { return row.second >= times; });
  };
  director.Await([&] { return has_nearly_won(1); }, "two servers voted for the same candidate");
  director.TryAwait([&] { return has_nearly_won(kElections); }, absl::Seconds(20));
  has_nearly_won(kElections);  // the last votes may have been in flight
}

// Lets `candidate` get the vote of `voter` in a term after `after`, and loses all other messages.
// Returns that term, or 0 if no vote comes.
int64_t FetchOneVote(Director& director, int candidate, int voter, int64_t after) {
  int64_t granted = 0;
  director.SetRule([&](const Call& call) {
    if (!IsBetween(call, candidate, voter) || call.method != kRequestVote) return Fate::kLose;
    if (ReadVoteRequest(call).term <= after || granted > 0) return Fate::kLose;
    if (IsReply(call) && ReadVoteReply(call).vote_granted) granted = ReadVoteRequest(call).term;
    return Fate::kDeliver;
  });
  director.TryAwait([&] { return granted > 0; }, absl::Seconds(10));
  director.LoseAll();
  return granted;
}

// A candidate among four servers gets one vote in each of two elections, so it is exactly one vote
// short each time. It hears of no other term.
LAB_TEST(Raft2A, VotesOfTwoTerms, 2, "Each election counts its votes from scratch") {
  Cluster cluster(world, {.servers = 4});
  Director director(cluster, "a candidate gets one vote in each of two terms");
  director.Retry([&] {
    const int candidate = cluster.After(cluster.AwaitOneLeader());
    const std::vector<int> voters = {cluster.After(candidate), cluster.After(candidate, 2)};
    // The voters must stay behind the candidate's term.
    director.LimitPreVotes([=](const Call& call) { return call.from == candidate; });
    for (const int server : voters) {
      if (!director.has_pre_votes()) cluster.Pause(server);
    }
    director.LoseAll();
    SleepMillis(4000);
    std::vector<int64_t> terms = {0};
    for (const int server : voters) {
      cluster.Resume(server);
      terms.push_back(FetchOneVote(director, candidate, server, terms.back()));
    }
    SleepMillis(20);
    cluster.GetState(candidate);  // fails if the server leads a term without a majority
    if (terms[1] > 0 && terms[2] > 0) return true;
    return director.TryAgain("each of two voters granted a vote");
  });
}

// A server hears of a new term only from its leader, so it has given no vote in that term. Then the
// lost requests of earlier elections arrive. The oracles check the reply.
LAB_TEST(Raft2A, OldTermGetsNoVote, 1, "A request from an older term gets no vote") {
  sim::Enforce(raft_rules::kOldTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a server that has not voted gets a request from an old term");
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    const int voter = cluster.After(leader), third = cluster.After(leader, 2);
    director.HoldBack(voter);
    int64_t term = 0;
    for (int round = 0; round < 3; ++round) {
      director.Depose(leader, third);
      term = director.Elect(leader, {third});
    }
    director.LimitPreVotes([](const Call&) { return false; });
    cluster.Resume(voter);
    if (director.Elect(leader, {third, voter}) != term)
      return director.TryAgain("the leader kept its term");
    const Call* old = director.LastSent([=](const Call& call) {
      return call.to == voter && IsRequest(call, kRequestVote) && ReadVoteRequest(call).term < term;
    });
    if (old == nullptr)
      return director.TryAgain("a candidate of an earlier term asked the absent voter");
    director.StandsDespite(Call(*old));
    return true;
  });
}

}  // namespace
}  // namespace tests
