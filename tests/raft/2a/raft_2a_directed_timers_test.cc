// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: messages that reset an election timer, and messages that do not. Section 5.2; Figure 2,
// Rules for Followers and Rules for Candidates, rule 3.

#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/early_election.h"

namespace tests {
namespace {

using labrpc::Call;

// The rival's last request for a vote reaches the leader, which has won that term.
void CheckLateRivalDeposesNobody(Cluster& cluster, const Director& director, int rival,
                                 int leader) {
  const Call* request = director.LastSent([=](const Call& call) {
    return call.from == rival && call.to == leader && IsRequest(call, kRequestVote);
  });
  const auto before = cluster.GetState(leader);
  if (request == nullptr || !before.has_value() || !before->is_leader) return;
  if (ReadVoteRequest(*request).term != before->term) return;
  cluster.network().Repeat(*request);
  SleepMillis(20);
  if (cluster.GetState(leader).value_or(*before).is_leader) return;
  cluster.Accuse(
      leader, raft_rules::kLeaderStays,
      absl::StrFormat(
          "n%d led term %d, and stepped down after a late RequestVote from n%d for the same term",
          leader, before->term, rival),
      {.citation =
           "Only a newer term deposes a leader (Figure 2, Rules for All Servers, rule 2)."});
}

LAB_TEST(Raft2A, CandidateFollowsLeader, 4, "A candidate follows the leader of its term") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate hears from the winner of its term");
  director.Retry([&] {
    // Two servers that hear nothing stand for election in the same term. The third server, the
    // previous leader, hears only the first of them.
    const int voter = cluster.AwaitOneLeader();
    director.Depose(voter, cluster.After(voter));
    const int64_t shared = director.ShareTerms(cluster.After(voter), cluster.After(voter, 2));
    director.Forget();
    director.LetStandTogether(cluster.After(voter), cluster.After(voter, 2));
    int leader = -1;
    director.SetRule([&leader, voter, shared](const Call& call) {
      // A candidate may repeat the requests of its last election.
      if (call.method == kRequestVote && ReadVoteRequest(call).term <= shared) return Fate::kLose;
      if (call.from == voter || call.to != voter) return Fate::kLose;
      if (IsRequest(call, kRequestVote) && leader == -1) leader = call.from;
      return call.from == leader ? Fate::kDeliver : Fate::kLose;
    });
    int64_t term = 0;
    const bool has_won = director.TryAwait([&] {
      const Call* beat = director.LastSent(
          [&](const Call& call) { return call.from == leader && IsRequest(call, kAppendEntries); });
      if (beat != nullptr) term = ReadAppendRequest(*beat).term;
      return leader != -1 && beat != nullptr;
    });
    if (!has_won)
      return director.TryAgain(
          "the first candidate that asked the voter won");  // the voter's own elections kept its term ahead
    const int candidate = 3 - voter - leader;
    const auto stands = [&](const Call& call) {
      return call.from == candidate && IsRequest(call, kRequestVote) &&
             ReadVoteRequest(call).term > shared;
    };
    const auto has_stood = [&] { return director.LastSent(stands) != nullptr; };
    if (!director.TryAwait(has_stood, raft_rules::kTimerRuns.time()))
      return director.TryAgain("a second server started an election");
    if (ReadVoteRequest(*director.LastSent(stands)).term != term)
      return director.TryAgain("two isolated servers became candidates in the same term");

    // From now on the candidate hears the leader, and no server hears the candidate.
    director.SetRule([=](const Call& call) {
      const bool leads = call.from == leader || (call.from != candidate && !IsRequest(call));
      return leads ? Fate::kDeliver : Fate::kLose;
    });
    const auto heard = [&](const Call& call) {
      return call.from == leader && call.to == candidate && IsReply(call, kAppendEntries) &&
             ReadAppendRequest(call).term == term;
    };
    director.Await([&] { return director.LastSent(heard) != nullptr; },
                   absl::StrFormat("n%d replied to an AppendEntries from n%d", candidate, leader));
    if (ReadVoteRequest(*director.LastSent(stands)).term != term)
      return director.TryAgain("the loser heard from the winner before its next election");
    const auto again = [&] { return ReadVoteRequest(*director.LastSent(stands)).term != term; };
    if (!director.TryAwait(again, absl::Seconds(3))) {
      CheckLateRivalDeposesNobody(cluster, director, candidate, leader);
      return true;
    }
    return BlameOrTryAgain(
        cluster, director,
        {.leader = leader,
         .follower = candidate,
         .term = term,
         .explanation = {
             .advice = "It had been a candidate in that term.",
             .citation = "A candidate that receives an AppendEntries in its own term converts to "
                         "follower (Figure 2, Rules for Candidates, rule 3; section 5.2)."}});
  });
}

// Returns a held vote request from `stale` to `follower`. By then `follower` follows
// `leader` in a newer term.
Call HoldOldRequest(Director& director, int leader, int follower, int stale) {
  director.SetRule([=](const Call& call) {
    const bool asks = IsBetween(call, stale, follower) && IsRequest(call, kRequestVote);
    return asks ? Fate::kHold : Fate::kLose;
  });
  const Call request = director.AwaitHeldOf(
      stale, [](const Call& call) { return IsRequest(call, kRequestVote); },
      absl::StrFormat("n%d, which receives nothing, asked n%d for its vote", stale, follower));
  director.Await(
      [&] {
        director.Depose(leader, follower);
        return director.Elect(leader, {follower}) > ReadVoteRequest(request).term;
      },
      absl::StrFormat("n%d led a newer term than n%d's", leader, stale));
  return request;
}

// The rule `refusal` forbids the vote, and `about_term` tells why. `citation` ends the failure.
void CheckStandsDespite(Cluster& cluster, Director& director, const Call& request,
                        const sim::Rule& refusal, const char* about_term,
                        const char* citation = "") {
  sim::Enforce(refusal);  // a granted vote resets the timer, so the vote is the mistake
  if (director.StandsDespite(request)) return;
  cluster.Accuse(
      request.to, raft_rules::kTimerRuns,
      absl::StrFormat("n%d has not heard from a leader for %s, but did not start an election",
                      request.to, raft_rules::kTimerRuns.Shown()),
      {.advice = absl::StrFormat("It only rejected vote requests from n%d for term %d, %s.",
                                 request.from, ReadVoteRequest(request).term, about_term),
       .citation = absl::StrCat("A vote request resets the election timer only if the vote is "
                                "granted (Figure 2, Rules for Followers, rule 2).",
                                citation)});
}

LAB_TEST(Raft2A, RefusedVotesDelayNobody, 3, "A rejected vote request does not reset the timer") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower hears only from a candidate of an old term");
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    const int stale = cluster.After(leader, 2);
    const Call request = HoldOldRequest(director, leader, follower, stale);
    CheckStandsDespite(cluster, director, request, raft_rules::kOldTerm, "which is over");
    return true;
  });
}

LAB_TEST(Raft2A, RivalsDelayNobody, 1, "A rival in the same term does not reset the timer") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate hears only from a rival of its term");
  CheckStandsDespite(cluster, director, director.SplitVote(), raft_rules::kOneVote,
                     "in which it voted for itself",
                     " A candidate tries again after each timeout (Rules for Candidates, rule 4).");
}

// The voter gets a request of a new term again and again, long before its timer expires.
LAB_TEST(Raft2A, GrantedVoteResetsTimer, 1, "A granted vote resets the timer") {
  constexpr int kMostElections = 1;  // the timer may expire in the moment of a vote
  constexpr absl::Duration kGap = raft_rules::kVoteResetsTimer.time();
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a server grants votes in many terms");
  director.Retry([&] {
    const int voter = director.AwaitSettledLeader();
    const auto is_vote = [=](const Call& call) {
      return call.to == voter && IsReply(call, kRequestVote) && ReadVoteReply(call).vote_granted;
    };
    director.Depose(voter,
                    cluster.After(voter));  // a leader may disregard all requests (section 6)
    const std::map<int64_t, Call> requests = director.GatherRequests(voter);
    director.LimitPreVotes([](const Call&) { return false; });  // they would tell the newest term
    cluster.Resume(voter);
    int votes = 0;
    int elections = 0;
    for (const auto& [term, request] : requests) {
      director.Forget();
      cluster.network().Repeat(request);
      if (!director.TryAwait([&] { return director.LastSent(is_vote) != nullptr; }, kGap)) continue;
      // The voter lost its pre-votes when it resumed. It may retry them for some time.
      if (++votes <= 20 && director.has_pre_votes()) {
        sim::SleepFor(kGap);
        continue;
      }
      const size_t from = director.sent().size();
      sim::SleepFor(kGap);
      if (!director.StandsAfter(from, voter, term) || ++elections <= kMostElections) continue;
      cluster.Accuse(
          voter, raft_rules::kVoteResetsTimer,
          absl::StrFormat(
              "n%d voted for n%d in term %d, and started its own election at most %d ms later",
              voter, request.from, term, absl::ToInt64Milliseconds(kGap)),
          {.citation = "A granted vote resets the election timer, so that the candidate has time "
                       "to win (Figure 2, Rules for Followers, rule 2)."});
    }
    if (votes == 0)
      director.GiveUp(absl::StrFormat("n%d granted one of %d votes", voter, requests.size()));
    return true;
  });
}

}  // namespace
}  // namespace tests
