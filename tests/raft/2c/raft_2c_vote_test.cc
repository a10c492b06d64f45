// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: a vote lasts for the whole term, even across a crash. Figure 2, votedFor; section 5.2.

#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

constexpr int kFirst = 0;   // the candidate that gets the vote
constexpr int kVoter = 1;   // crashes right after it has voted
constexpr int kSecond = 2;  // a candidate in the same term that knows nothing of the first election

// Returns the last matching message since message number `from`, or null.
const labrpc::Call* LastSince(const Director& director, size_t from,
                              const Director::Filter& filter) {
  for (size_t i = director.sent().size(); i > from; --i) {
    if (filter(director.sent()[i - 1])) return &director.sent()[i - 1];
  }
  return nullptr;
}

// The second candidate needs its pre-vote before the first election. The reply waits for it while
// it is paused.
void FetchPreVote(Cluster& cluster, Director& director) {
  const size_t from = director.sent().size();
  cluster.Pause(kFirst);
  director.TryAwait([&] { return director.HasCalled(kSecond, from); });
  cluster.Pause(kSecond);
  cluster.Resume(kFirst);
  SleepMillis(10);
}

// Crashes the voter right after its k-th message. Returns the term if that message was a vote.
std::optional<int64_t> VoteAndCrash(Cluster& cluster, Director& director, int k) {
  cluster.StartOver();
  const size_t from = director.sent().size();
  cluster.Pause(kVoter);
  if (director.has_pre_votes()) FetchPreVote(cluster, director);
  cluster.Pause(kSecond);
  cluster.Disconnect(kSecond);
  cluster.CrashAfter(kVoter, Cluster::CrashPoint::kMessage, k);
  const int64_t calls = cluster.network().rpcs();
  director.TryAwait([&] { return cluster.network().rpcs() > calls; });
  cluster.Resume(kVoter);
  if (!director.TryAwait([&] { return !cluster.up(kVoter); }, absl::Seconds(2)))
    return std::nullopt;
  cluster.Disconnect(kFirst);
  const labrpc::Call* vote = LastSince(
      director, from, [](const labrpc::Call& call) { return call.to == kVoter && IsReply(call); });
  if (vote == nullptr || vote->method != kRequestVote || !ReadVoteReply(*vote).vote_granted) {
    return std::nullopt;
  }
  return ReadVoteRequest(*vote).term;
}

// Restarts the voter, and delivers the second candidate's request at the same moment. Returns false
// if that candidate asked in another term.
bool AskAgain(Cluster& cluster, Director& director, int64_t term) {
  const size_t from = director.sent().size();
  cluster.Restart(kVoter);
  cluster.Pause(kVoter);  // before its first step, so that messages arrive during its boot
  cluster.Connect(kVoter);
  cluster.Connect(kSecond);
  cluster.Resume(kSecond);
  const auto asks = [&](const labrpc::Call& call) {
    return call.from == kSecond && call.to == kVoter && IsRequest(call, kRequestVote) &&
           ReadVoteRequest(call).term == term;
  };
  if (!director.TryAwait([&] { return LastSince(director, from, asks) != nullptr; },
                         absl::Seconds(5))) {
    return false;
  }
  const uint64_t request = LastSince(director, from, asks)->id;
  SleepMillis(2);  // the request arrives
  cluster.Resume(kVoter);
  const labrpc::Call* reply = nullptr;
  const auto answered = [&](const labrpc::Call& call) {
    return call.id == request && IsReply(call);
  };
  if (!director.TryAwait([&] { return (reply = LastSince(director, from, answered)) != nullptr; },
                         absl::Seconds(2))) {
    return false;
  }
  if (!ReadVoteReply(*reply).vote_granted) return true;
  cluster.FailUnlessExcused(
      raft_rules::kSaveVote,
      absl::StrFormat(
          "n%d voted for n%d in term %d, crashed, and now votes for n%d in the same term", kVoter,
          kFirst, term, kSecond),
      {.citation = "votedFor is persistent state: restore it before the server handles any request "
                   "(Figure 2)."});
  return true;
}

// Another way, for candidates that drop a late pre-vote. Both requests are there before the vote.
bool AskWithCopies(Cluster& cluster, Director& director) {
  cluster.StartOver();
  cluster.Pause(kVoter);
  const std::vector<labrpc::Call> requests =
      director.HoldRivalRequests(kVoter, 0, absl::Seconds(10));
  if (requests.empty())
    return director.TryAgain("two isolated servers became candidates in the same term");
  director.LimitPreVotes([](const labrpc::Call&) { return false; });
  cluster.Resume(kVoter);
  if (!ReadVoteReply(director.DeliverAndAwaitReply(requests[0])).vote_granted)
    return director.TryAgain("the voter granted its vote to the first candidate");
  cluster.RestartAndConnect(kVoter);
  for (int copy = 0; copy < 40; ++copy) {
    cluster.network().RepeatAfterRestart(requests[1]);
    SleepMillis(30);  // the oracles check the reply
  }
  return true;
}

// Returns the run's first breach of this rule of conduct or of one of its cases, if any.
std::optional<sim::Slip> BreachOf(const sim::Rule& rule) {
  for (const sim::Slip& slip : sim::Slips()) {
    if (sim::WithoutCase(slip.rule.id) == rule.id) return slip;
  }
  return std::nullopt;
}

// A voter and a candidate each get a second request in their term, and nobody crashes.
bool VotesTwiceWithoutCrash(Cluster& cluster, Director& director) {
  director.Heal();
  cluster.StartOver();
  cluster.Pause(kVoter);
  const std::vector<labrpc::Call> requests =
      director.HoldRivalRequests(kVoter, 0, absl::Seconds(10));
  cluster.Resume(kVoter);
  for (const labrpc::Call& request : requests) director.Deliver(request);
  director.Heal();
  cluster.network().Repeat(director.SplitVote());
  SleepMillis(30);  // the oracles check the replies
  return BreachOf(raft_rules::kOneVote).has_value();
}

// Fails the run if a vote was not kept over a crash. But a server that votes twice anyway has a
// mistake of stage 2A, which must not cost these tests, too.
void CheckVotesWereSaved(Cluster& cluster, Director& director) {
  const std::optional<sim::Slip> breach = BreachOf(raft_rules::kSaveVote);
  if (!breach.has_value() || VotesTwiceWithoutCrash(cluster, director)) return;
  cluster.Fail(raft_rules::kSaveVote, breach->message);
}

LAB_TEST(Raft2C, VoteSurvivesCrash, 4, "A vote survives a crash of the voter") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a voter restarts between two candidates of one term");
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  // A Raft may send other messages before its vote, such as pre-votes. So try several values of k.
  for (int k = 1; k <= 4; ++k) {
    const std::optional<int64_t> term = VoteAndCrash(cluster, director, k);
    if (!term.has_value() || !AskAgain(cluster, director, *term)) continue;
    CheckVotesWereSaved(cluster, director);
    director.Heal();
    cluster.HealAll();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    return;
  }
  cluster.CancelCrash();
  director.Retry([&] { return AskWithCopies(cluster, director); });
  CheckVotesWereSaved(cluster, director);
  director.MaybeRestartAll();
}

LAB_TEST(Raft2C, OwnVoteSurvivesCrash, 1, "A candidate's vote for itself survives a crash") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate restarts during a split vote");
  const labrpc::Call request = director.SplitVote();
  director.LimitPreVotes([](const labrpc::Call&) { return false; });
  cluster.RestartAndConnect(request.to);
  // A server may refuse all candidates for some time after its boot. The oracles check the replies.
  for (int copy = 0; copy < 40; ++copy) {
    cluster.network().RepeatAfterRestart(request);
    SleepMillis(30);
  }
  CheckVotesWereSaved(cluster, director);
  director.MaybeRestartAll();
}

// A server has voted, and crashes at its first save for the next term. The disk must then have the
// new term or the old vote.
LAB_TEST(Raft2C, VoteAndTermTogether, 2, "A crash between a vote and the next term") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a voter crashes at its first save for the next term");
  for (int round = 0; round < 4 && director.HasTimeForRound(); ++round) {
    const labrpc::Call request = director.SplitVote();
    const int voter = request.to;
    director.LimitPreVotes([=](const labrpc::Call& call) { return call.to == voter; });
    director.Follow(request.from, {voter});
    cluster.CrashAfter(voter, Cluster::CrashPoint::kSave, 1);
    director.TryAwait([&] { return !cluster.up(voter); }, absl::Seconds(5));
    cluster.CancelCrash();
    director.LoseAll();
    cluster.RestartAndConnect(voter);
    cluster.network().RepeatAfterRestart(request);
    SleepMillis(30);  // the oracles check the reply
    director.Heal();
  }
  CheckVotesWereSaved(cluster, director);
  director.MaybeRestartAll();
}

// Returns the reply with the newest vote that `voter` has granted, or null.
const labrpc::Call* NewestVote(const Director& director, int voter) {
  const labrpc::Call* newest = nullptr;
  for (const labrpc::Call& call : director.sent()) {
    if (call.to != voter || !IsReply(call, kRequestVote)) continue;
    if (!ReadVoteReply(call).vote_granted) continue;
    if (newest == nullptr || ReadReplyTerm(call) > ReadReplyTerm(*newest)) newest = &call;
  }
  return newest;
}

// A voter gets the requests of three terms at the same moment, and then crashes. The last save must
// have the newest state.
LAB_TEST(Raft2C, NewestVoteIsSaved, 2, "Several votes at once, and then a crash") {
  sim::Enforce(raft_rules::kSaveVote);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a voter grants several votes at once, and crashes");
  const int voter = director.AwaitSettledLeader();
  int delivered = 0;
  bool has_voted = false;
  for (const auto& [term, request] : director.GatherRequests(voter)) {
    if (delivered % 3 == 0) director.Forget();
    cluster.network().RepeatAfterRestart(request);
    if (++delivered % 3 != 0) continue;
    SleepMillis(1);  // the requests arrive
    cluster.Resume(voter);
    SleepMillis(30);
    const labrpc::Call* vote = NewestVote(director, voter);
    cluster.RestartAndConnect(voter);
    const int64_t saved = cluster.GetState(voter)->term;
    cluster.Pause(voter);
    has_voted |= vote != nullptr;
    if (vote == nullptr) SleepMillis(1000);  // a server may refuse all votes soon after its boot
    if (vote == nullptr || saved >= ReadVoteRequest(*vote).term) continue;
    cluster.Accuse(
        voter, raft_rules::kSaveVote,
        absl::StrFormat("n%d voted for n%d in term %d, crashed, and restarted in term %d", voter,
                        vote->from, ReadVoteRequest(*vote).term, saved),
        {.citation = "Encode and save under the same lock, or a save of older state may overwrite "
                     "a newer one. currentTerm and votedFor are persistent state (Figure 2)."});
  }
  if (!has_voted) director.GiveUp(absl::StrFormat("n%d granted one of %d votes", voter, delivered));
  director.MaybeRestartAll();
}

}  // namespace
}  // namespace tests
