// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2A: messages from old terms. Sections 5.1 and 5.2.

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/late_fibers.h"
#include "tests/raft/support/message_cases.h"

namespace tests {
namespace {

using labrpc::Call;

// A leader without a majority may step down. Then copies take the place of its heartbeats.
void RepeatMissingHeartbeats(Cluster& cluster, const Director& director, int leader) {
  constexpr sim::Nanos kLongestInterval = 250'000'000;
  for (int server = 0; server < cluster.size(); ++server) {
    const Call* const last = director.LastSent([=](const Call& call) {
      return IsBetween(call, leader, server) && IsRequest(call, kAppendEntries);
    });
    if (last == nullptr || !cluster.connected(server)) continue;
    if (cluster.world().now() - last->sent_at > kLongestInterval) cluster.network().Repeat(*last);
  }
}

// Figure 2, Rules for Followers: only AppendEntries of the *current* leader reset the timer.
LAB_TEST(Raft2A, DeposedLeaderHeartbeats, 4, "Old heartbeats do not prevent an election") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster);
  const int deposed = cluster.AwaitOneLeader();
  cluster.Disconnect(deposed);
  const int leader = cluster.AwaitOneLeader();
  const auto state = cluster.GetState(leader);
  cluster.Disconnect(leader);

  // The deposed leader can send to the other three servers, but receives nothing.
  const int64_t term = state.has_value() ? state->term : 0;
  for (int server = 0; server < cluster.size(); ++server) {
    if (server != deposed && server != leader) cluster.network().SetLink(deposed, server, true);
  }
  director.SetRule([deposed](const Call& call) {
    if (call.to == deposed) return Fate::kLose;
    if (call.from != deposed) return Fate::kDeliver;
    return IsRequest(call, kAppendEntries) ? Fate::kDeliver : Fate::kLose;
  });
  int winner = -1;
  const auto elected = [&] {
    for (int server = 0; server < cluster.size() && winner == -1; ++server) {
      if (!cluster.connected(server)) continue;
      const auto now = cluster.GetState(server);
      if (now.has_value() && now->is_leader && now->term > term) winner = server;
    }
    RepeatMissingHeartbeats(cluster, director, deposed);
    SleepMillis(9);
    return winner != -1;
  };
  if (!director.TryAwait(elected, raft_rules::kHardElection.time())) {
    const Call* const vote = director.LastSent([&](const Call& call) {
      return IsRequest(call, kRequestVote) && cluster.connected(call.from);
    });
    const std::string elections =
        vote == nullptr
            ? "None of them asked for a vote"
            : absl::StrFormat("They last asked for a vote at %.3f s", Seconds(vote->sent_at));
    cluster.Fail(
        raft_rules::kHardElection,
        absl::StrFormat("no leader in %s after n%d was disconnected, though three of five servers "
                        "can reach each other",
                        raft_rules::kHardElection.Shown(), leader),
        {.advice = absl::StrFormat("%s. The deposed leader n%d can still send to them.", elections,
                                   deposed),
         .citation = "An AppendEntries from an older term must be rejected, and must not reset the "
                     "election timer (section 5.1; Figure 2, AppendEntries, rule 1)."});
  }
}

constexpr int kRounds = 8;

// Pauses `server` until `rival` has asked it for its vote in `term` or later. On resume, the
// request arrives at the same moment as everything that became due during the pause.
void SurpriseWithNewerTerm(Cluster& cluster, Director& director, int server, int rival,
                           int64_t term) {
  cluster.world().Pause(server);
  const Call request = director.AwaitHeldOf(
      rival,
      [&](const Call& call) { return call.from == rival && ReadVoteRequest(call).term >= term; },
      absl::StrFormat("n%d, which receives nothing, campaigned in term %d or later", rival, term));
  director.Deliver(request);
  cluster.world().Resume(server);
  SleepMillis(20);
}

std::optional<Fate> HoldVoteRequests(const Call& call, int from, int to) {
  if (call.from != from || call.to != to || !IsRequest(call, kRequestVote)) return std::nullopt;
  return Fate::kHold;
}

// Figure 2, Rules for Candidates: the arguments of a RequestVote are for one election only.
LAB_TEST(Raft2A, OverruledCandidate, 4, "A candidate learns of a newer term") {
  sim::Enforce(raft_rules::kNewestTerm);
  sim::Enforce(raft_rules::kOneVote);
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a candidate learns of a newer term as its timer expires");
  director.Retry([&] {
    const int candidate = cluster.After(cluster.AwaitOneLeader());
    const int rival = cluster.After(candidate);
    director.SetRule([candidate, rival](const Call& call) {
      if (const auto fate = HoldVoteRequests(call, rival, candidate)) return *fate;
      const bool in_election = call.method == kRequestVote || call.method == kAppendEntries;
      return in_election ? Fate::kLose : Fate::kDeliver;
    });
    for (int round = 0; round < kRounds && director.HasTimeForRound(); ++round) {
      const auto state = cluster.GetState(candidate);
      const Call* last = director.LastSent(
          [&](const Call& call) { return call.from == rival && IsRequest(call, kRequestVote); });
      // The request comes so late that the candidate's election timer has run out, too.
      const int64_t rivals = last != nullptr ? ReadVoteRequest(*last).term : 0;
      const int64_t term = std::max(state.has_value() ? state->term : 0, rivals) + 2;
      if (director.has_pre_votes()) {  // then the replies begin an election, and not the timer
        const size_t from = director.sent().size();
        director.TryAwait([&] { return director.HasCalled(candidate, from); });
      }
      SurpriseWithNewerTerm(cluster, director, candidate, rival, term);
    }
    return true;
  });
}

// A server gets pre-votes only with a good log. So it must receive the no-op of a new leader.
void ShareNoop(Director& director, int leader, const std::vector<int>& followers) {
  if (!director.has_pre_votes()) return;
  director.Elect(leader, followers);
  SleepMillis(500);
}

// Figure 2, Rules for Leaders: a leader leads only the term in which it was elected.
LAB_TEST(Raft2A, OverruledLeader, 4, "A leader learns of a newer term") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a leader learns of a newer term as a heartbeat is due");
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    const int rival = cluster.After(leader);
    for (int round = 0; round < kRounds && director.HasTimeForRound(); ++round) {
      const int one = cluster.After(leader, 2), other = cluster.After(leader, 3);
      ShareNoop(director, leader, {rival, one, other});
      int64_t term = director.Elect(leader, {one, other});
      // A voter with short timeouts may have begun far more terms than the rival could catch up on.
      if (cluster.GetState(rival)->term + 2 < term)
        term = director.Elect(leader, {rival, one, other});
      director.SetRule([=](const Call& call) {
        return HoldVoteRequests(call, rival, leader).value_or(Fate::kLose);
      });
      const size_t from = director.sent().size();
      SurpriseWithNewerTerm(cluster, director, leader, rival, term + 1);
      cluster.GetState(leader);  // fails if the server leads a term without votes
      for (size_t i = from; i < director.sent().size(); ++i) {
        const Call& call = director.sent()[i];
        if (call.from != leader || !IsRequest(call, kAppendEntries)) continue;
        const int64_t sent = ReadAppendRequest(call).term;
        if (sent <= term) continue;
        cluster.Accuse(
            leader, raft_rules::kLeadOwnTerm,
            absl::StrFormat(
                "n%d was elected in term %d, learned of a newer term from n%d, and then sent n%d "
                "an AppendEntries in term %d, though it was not elected in that term",
                leader, term, rival, call.to, sent),
            {.citation = "Check that this server is the leader and build the request under the "
                         "same lock, before the fiber starts (section 5.1)."});
      }
    }
    return true;
  });
}

// Figure 2, Rules for All Servers, rule 2: a server adopts the newer term before it replies.
LAB_TEST(Raft2A, ReplyInNewTerm, 2, "A reply carries the newest term") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 5});
  Director director(cluster);
  for (int round = 0; round < 4; ++round) {
    const int leader = cluster.AwaitOneLeader();
    // This server learns of the next term from the new leader, and the others from the candidates.
    const int unasked = cluster.After(leader);
    director.SetRule([unasked](const Call& call) {
      return IsRequest(call, kRequestVote) && call.to == unasked ? Fate::kLose : Fate::kDeliver;
    });
    cluster.Disconnect(leader);
    cluster.AwaitOneLeader();
    cluster.Connect(leader);
    SleepMillis(300);
    cluster.CheckReplyTerms();
  }
}

LAB_TEST(Raft2A, RefusalTeachesTerm, 3, "A server adopts a newer term from a reply") {
  sim::Enforce(raft_rules::kNewestTerm);
  constexpr int64_t kAhead = 5;
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate learns of a newer term only in a rejection");
  director.Retry([&] {
    const int third = director.AwaitSettledLeader();
    const int behind = cluster.After(third);
    const int ahead = cluster.After(behind);
    // Only the third server gives pre-votes, because its replies do not tell of the new terms.
    if (director.has_pre_votes()) director.Depose(third, ahead);
    director.LimitPreVotes([=](const Call& call) { return call.to == third; });
    const auto state = cluster.GetState(behind);
    // One server is paused while another one stands for election again and again.
    cluster.Pause(behind);
    director.LoseAll();
    director.Await(
        [&] {
          const Call* last = director.LastSent([&](const Call& call) {
            return call.from == ahead && IsRequest(call, kRequestVote);
          });
          return last != nullptr && ReadVoteRequest(*last).term > state->term + kAhead;
        },
        absl::StrFormat("n%d, which receives nothing, began %d terms", ahead, kAhead));

    // Now the paused server resumes, and hears only refusals.
    director.SetRule([=](const Call& call) {
      return IsBetween(call, behind, ahead) ? Fate::kDeliver : Fate::kLose;
    });
    cluster.Resume(behind);
    const auto refused = [&](const Call& call) {
      return IsBetween(call, behind, ahead) && IsReply(call, kRequestVote) &&
             !ReadVoteReply(call).vote_granted;
    };
    director.Await([&] { return director.LastSent(refused) != nullptr; },
                   absl::StrFormat("n%d asked n%d for its vote", behind, ahead));
    const int64_t asked = ReadVoteRequest(*director.LastSent(refused)).term;
    const int64_t told = ReadVoteReply(*director.LastSent(refused)).term;
    const uint64_t refusal = director.LastSent(refused)->id;
    const double told_at = Seconds(world.now());
    SleepMillis(20);
    // A server may stand again at once, and win. Then no later election follows.
    const auto has_learned = [&](const Call& call) {
      return call.from == behind && IsRequest(call, kRequestVote) &&
             ReadVoteRequest(call).term > told;
    };
    if (director.LastSent(has_learned) != nullptr) return true;
    const size_t from = director.sent().size();
    int64_t stands_in = 0;
    director.Await(
        [&] {
          for (size_t i = from; i < director.sent().size() && stands_in == 0; ++i) {
            const Call& call = director.sent()[i];
            if (call.from != behind || !IsRequest(call, kRequestVote)) continue;
            if (ReadVoteRequest(call).term != asked) stands_in = ReadVoteRequest(call).term;
          }
          return stands_in != 0;
        },
        absl::StrFormat("n%d started an election again", behind));
    if (stands_in > told) return true;
    sim::Failure failure = sim::FailureOf(
        raft_rules::kNewestTerm,
        absl::StrFormat("n%d learned of term %d at %.3f s, when n%d rejected its vote request, but "
                        "then started an election in term %d",
                        behind, told, told_at, ahead, stands_in),
        {.citation =
             "Adopt a newer term from replies, too (Figure 2, Rules for All Servers, rule 2)."});
    failure.diagnosis.marks = {{behind, sim::EventMark::On::kReply, refusal}};
    cluster.Fail(std::move(failure));
  });
}

LAB_TEST(Raft2A, RefusalDeposesLeader, 2, "A leader adopts a newer term from a reply") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a leader learns of a newer term only in a rejection");
  director.Retry([&] {
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    return director.LetOvertake(follower, leader) &&
           director.CheckRefusalDeposes(leader, follower, kAppendEntries);
  });
}

// Waits until `voter` grants its vote, and returns the held reply. Holds the requests to `rival`.
Call HoldDecidingVote(Director& director, int candidate, int voter, int rival) {
  const auto is_vote = [=](const Call& call) {
    return IsBetween(call, candidate, voter) && IsReply(call, kRequestVote) &&
           ReadVoteReply(call).vote_granted;
  };
  director.LoseHeld();
  director.Follow(candidate, {voter}, [=](const Call& call) -> std::optional<Fate> {
    if (is_vote(call)) return Fate::kHold;
    if (IsBetween(call, candidate, rival) && IsReply(call)) return Fate::kDeliver;
    return HoldVoteRequests(call, candidate, rival);
  });
  director.AwaitVotes(
      candidate, {voter}, [&] { return director.FindHeld(is_vote).has_value(); },
      absl::StrFormat("n%d received a vote from n%d", candidate, voter));
  return *director.FindHeld(is_vote);
}

bool IsBeyond(Cluster& cluster, Director& director, int server, int64_t term) {
  director.AwaitNews();
  return cluster.GetState(server)->term > term;
}

// A paused candidate gets two replies at the same moment: the deciding vote, and a refusal with a
// newer term. It may lead its own term for a moment, but never the newer one.
LAB_TEST(Raft2A, VoteMeetsNewerTerm, 2, "The deciding vote races with a newer term") {
  sim::Enforce(raft_rules::kLeadOwnTerm);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "the deciding vote and a newer term arrive together");
  director.Retry([&] {
    const int candidate = cluster.AwaitOneLeader();
    const int voter = cluster.After(candidate);
    const int rival = cluster.After(candidate, 2);
    for (int round = 0; round < 3 * kRounds && director.HasTimeForRound(); ++round) {
      ShareNoop(director, candidate, {voter, rival});
      director.Depose(candidate, rival);
      const Call vote = HoldDecidingVote(director, candidate, voter, rival);
      const int64_t term = ReadVoteRequest(vote).term;
      cluster.Pause(candidate);
      // The voter's own elections would disturb the candidate, but the rival may need its pre-vote.
      if (!director.has_pre_votes()) cluster.Pause(voter);
      director.AwaitVotes(
          rival, {}, [&] { return IsBeyond(cluster, director, rival, term); },
          absl::StrFormat("n%d, which receives nothing, began a newer term", rival));
      const std::optional<Call> request = director.FindHeld(
          [&](const Call& call) { return call.to == rival && ReadVoteRequest(call).term == term; });
      director.Deliver(vote);
      if (request.has_value()) director.DeliverAndAwaitReply(*request);
      cluster.Resume(candidate);
      SleepMillis(20);
      cluster.GetState(candidate);  // fails if the server leads a term without votes
      if (cluster.paused(voter)) cluster.Resume(voter);
    }
    return true;
  });
  duties::Arranger arranger(cluster, director, /*lag=*/0);
  for (const duties::Cause cause : {duties::Cause::kDecidingVote, duties::Cause::kTimeout}) {
    duties::CheckLateFibers(cluster, director, arranger, cause);
  }
}

}  // namespace
}  // namespace tests
