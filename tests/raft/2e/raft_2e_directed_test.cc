// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2E: late and lost messages around pre-votes, loyalty and transfers. Sections 3.10, 4.2.3 and
// 9.6 of Ongaro's dissertation.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/steady.h"

namespace tests {
namespace {

using labrpc::Call;

Fate DeliverAll(const Call&) { return Fate::kDeliver; }

// The follower hears its leader only in a snapshot. A PreVote comes right behind, and the oracles
// check the answer. Some leaders send no snapshot to a silent follower.
void AskBehindSnapshot(Cluster& cluster, Director& director, int leader, int follower) {
  const auto hold = [&](const char* method, Fate otherwise) {
    const auto is_wanted = [=](const Call& call) {
      return call.to == follower && IsRequest(call, method);
    };
    director.SetRule([=](const Call& call) {
      return is_wanted(call) ? Fate::kHold : call.to == follower ? Fate::kLose : otherwise;
    });
    director.TryAwait([&] { return director.LastSent(is_wanted) != nullptr; }, absl::Seconds(2));
    return director.FindHeld(is_wanted);
  };
  director.Forget();
  for (int i = 0; i < 12; ++i) cluster.Start(leader, cluster.NewCommand());
  const std::optional<Call> snapshot = hold(kInstallSnapshot, Fate::kDeliver);
  const std::optional<Call> question = hold(kPreVote, Fate::kLose);
  if (!snapshot.has_value() || !question.has_value()) return;
  director.Deliver(*snapshot);
  director.Deliver(*question);
}

LAB_TEST(Raft2E, OnlyHeartbeatsLost, 3, "A follower receives everything except heartbeats") {
  sim::Enforce(raft_rules::kLoyalty);
  Cluster cluster(world, {.servers = 3, .snapshots = true, .steady = true});
  Director director(cluster);
  const Reign reign = AwaitCalm(cluster);
  const int follower = cluster.After(reign.leader);
  director.SetRule([=](const Call& call) {
    return IsBetween(call, reign.leader, follower) && IsRequest(call, kAppendEntries)
               ? Fate::kLose
               : Fate::kDeliver;
  });
  CheckStays(cluster, reign, absl::Seconds(10), 2,
             {.advice = absl::StrFormat("n%d receives no heartbeats, but n%d does, so it must "
                                        "reject a PreVote. So must the leader.",
                                        follower, cluster.After(follower))});
  AskBehindSnapshot(cluster, director, reign.leader, follower);
  director.MaybeRestartAll();
}

// One server was away for three terms, and its own questions are lost, so nobody tells it of them. The
// only other server must win with its help.
LAB_TEST(Raft2E, HelpFromTheOldTerm, 4, "A server three terms behind grants a pre-vote") {
  sim::Enforce(raft_rules::kAsksForPreVotes);
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster);
  Reign reign = AwaitCalm(cluster);
  const int first = reign.leader;
  const int away = cluster.After(first);
  const int other = cluster.After(first, 2);
  cluster.Disconnect(away);
  for (int round = 0; round < 3; ++round) {
    cluster.Start(reign.leader, cluster.NewCommand());
    reign = AwaitTransfer(cluster, reign, reign.leader == first ? other : first);
  }
  SleepMillis(500);
  cluster.Crash(reign.leader);
  director.SetRule([=](const Call& call) {
    return call.from == away && IsRequest(call, kPreVote) ? Fate::kLose : Fate::kDeliver;
  });
  cluster.Connect(away);
  AwaitElected(cluster, {.advice = absl::StrFormat(
                             "Only n%d can win. n%d's reply to PreVote has an older term, but its "
                             "pre-vote counts: it would adopt the new term.",
                             reign.leader == first ? other : first, away)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  director.MaybeRestartAll();
}

LAB_TEST(Raft2E, LongLogOldTerm, 4, "One server has the longer log, another the newer term") {
  sim::Enforce(raft_rules::kAsksForPreVotes);
  sim::Enforce(raft_rules::kUpToDate);
  Cluster cluster(world, {.servers = 3, .steady = true});
  const Reign reign = AwaitCalm(cluster);
  cluster.Disconnect(reign.leader);
  for (int i = 0; i < 3; ++i) cluster.Start(reign.leader, cluster.NewCommand());
  const int newer = cluster.AwaitOneLeader();
  cluster.Crash(3 - reign.leader - newer);
  SleepMillis(5000);  // until it has stepped down
  cluster.Connect(reign.leader);
  AwaitElected(cluster, {.advice = absl::StrFormat(
                             "n%d has entries that n%d lacks, and n%d is in a newer term. A "
                             "PreVote rejection carries the newer term, which the requester must "
                             "adopt. It can then request pre-votes for the next term.",
                             reign.leader, newer, newer)});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
}

// A candidate is in a newer term than all others, and nobody knows. The leader's next AppendEntries
// brings the news. This one disturbance is right: without it, the candidate would stay out for ever.
LAB_TEST(Raft2E, LostCandidate, 4, "An isolated candidate rejoins the cluster") {
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster, "one candidate is in a newer term than all others");
  const Reign reign = AwaitCalm(cluster);
  director.SetRule([=](const Call& call) {
    return call.method == kPreVote && call.from != reign.leader ? Fate::kDeliver : Fate::kLose;
  });
  const auto stands = [&](const Call& call) {
    return call.from != reign.leader && IsRequest(call, kRequestVote);
  };
  director.Await([&] { return director.LastSent(stands) != nullptr; },
                 "a follower that received nothing began a term");
  director.SetRule(DeliverAll);
  for (int look = 0; look < raft_rules::kLostCandidate.time() / absl::Milliseconds(100); ++look) {
    SleepMillis(100);
    int64_t newest = 0;
    int64_t oldest = INT64_MAX;
    for (int server = 0; server < 3; ++server) {
      const int64_t term = cluster.GetState(server)->term;
      newest = std::max(newest, term);
      oldest = std::min(oldest, term);
    }
    if (newest == oldest) {
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
      return;
    }
  }
  const int candidate = director.LastSent(stands)->from;
  cluster.Accuse(candidate, raft_rules::kLostCandidate,
                 absl::StrFormat("n%d began a term that no other server saw. %s later the servers "
                                 "are still in different terms",
                                 candidate, raft_rules::kLostCandidate.Shown()),
                 {.citation = "It must reject AppendEntries from the old term with its newer term, "
                              "so that the leader steps down (Figure 2, AppendEntries, rule 1)."});
  director.MaybeRestartAll();
}

// The newest RequestVote of `from` to `to` that is held.
std::optional<Call> NewestHeld(Cluster& cluster, int from, int to) {
  std::optional<Call> newest;
  for (const Call& call : cluster.network().Held()) {
    if (IsBetween(call, from, to) && IsRequest(call, kRequestVote)) newest = call;
  }
  return newest;
}

// With pre-votes, a RequestVote seldom reaches a server that hears a leader. Here it comes late.
LAB_TEST(Raft2E, LateCampaign, 5, "Old vote requests reach a cluster with a leader") {
  sim::Enforce(raft_rules::kLoyalty);
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster, "old vote requests reach servers that hear from a leader");
  director.Retry([&] {
    cluster.StartOver();
    const Reign before = AwaitCalm(cluster);
    const int candidate = cluster.After(before.leader);
    // Nobody hears a leader. The candidate gets pre-votes, but all its requests for votes are held.
    director.SetRule([=](const Call& call) {
      if (call.from != candidate) return Fate::kLose;
      if (IsRequest(call, kRequestVote)) return Fate::kHold;
      return call.method == kPreVote ? Fate::kDeliver : Fate::kLose;
    });
    const auto is_ahead = [&] {
      const std::optional<Call> held = NewestHeld(cluster, candidate, before.leader);
      return held.has_value() && ReadVoteRequest(*held).term >= before.term + 4;
    };
    if (!director.TryAwait(is_ahead, absl::Seconds(25)))
      return director.TryAgain("a candidate with pre-votes began four terms");
    cluster.Pause(candidate);
    director.SetRule(DeliverAll);
    SleepMillis(1000);
    const int leader = cluster.AwaitOneLeader();
    const int follower = 3 - candidate - leader;
    const int64_t term = cluster.GetState(leader)->term;
    const std::optional<Call> to_follower = NewestHeld(cluster, candidate, follower);
    const std::optional<Call> to_leader = NewestHeld(cluster, candidate, leader);
    if (!to_follower.has_value() || !to_leader.has_value())
      return director.TryAgain("the candidate asked both other servers");
    if (ReadVoteRequest(*to_follower).term <= term || ReadVoteRequest(*to_leader).term <= term) {
      return director.TryAgain("the candidate's terms were newer than the leader's term");
    }
    // The follower has just answered a heartbeat.
    const size_t from = director.sent().size();
    const auto hears = [&] {
      const Call& last = director.sent().back();
      return director.sent().size() > from && IsBetween(last, leader, follower) &&
             IsReply(last, kAppendEntries);
    };
    if (!director.TryAwait(hears, absl::Seconds(5)))
      return director.TryAgain("the follower replied to a heartbeat");
    director.Deliver(*to_follower);
    director.Deliver(*to_leader);
    CheckStays(cluster, {.leader = leader, .term = term}, absl::Seconds(3), 2,
               {.advice = absl::StrFormat(
                    "A RequestVote from n%d with a newer term reached both servers.", candidate),
                .citation = "A server that leads or hears from a leader must ignore the request "
                            "and its term (section 6 of the paper, last paragraph)."});
    cluster.Resume(candidate);
    AgreeAgain(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
}

// n0 and n1 stand in the same term, and n2 votes for n0. The requests of n1 reach n2 after a PreVote
// of n1, and n0 after it has stepped down.
LAB_TEST(Raft2E, VotesAreKept, 4, "A vote holds until the term ends") {
  sim::Enforce(raft_rules::kOneVote);
  Cluster cluster(world, {.servers = 3, .steady = true});
  cluster.AwaitOneLeader();
  Director director(cluster, "a second candidate asks a voter long after its vote");
  director.Retry([&] {
    cluster.StartOver();
    director.SetRule([](const Call& call) {
      if (IsRequest(call, kRequestVote)) return Fate::kHold;
      return IsRequest(call, kPreVote) && call.to != 2 ? Fate::kLose : Fate::kDeliver;
    });
    // A candidate's requests need not leave at the same moment.
    const auto both_stand = [&] {
      return NewestHeld(cluster, 0, 2).has_value() && NewestHeld(cluster, 1, 2).has_value() &&
             NewestHeld(cluster, 1, 0).has_value();
    };
    if (!director.TryAwait(both_stand, absl::Seconds(5)))
      return director.TryAgain("two servers with pre-votes started an election");
    const Call of_0 = *NewestHeld(cluster, 0, 2);
    const Call to_2 = *NewestHeld(cluster, 1, 2);
    const Call to_0 = *NewestHeld(cluster, 1, 0);
    const int64_t term = ReadVoteRequest(of_0).term;
    if (ReadVoteRequest(to_2).term != term)
      return director.TryAgain("two isolated servers became candidates in the same term");
    director.SetRule(DeliverAll);
    director.Deliver(of_0);
    SleepMillis(1000);
    const auto state = cluster.GetState(0);
    if (!state.has_value() || !state->is_leader || state->term != term)
      return director.TryAgain("the first candidate won its election");

    director.SetRule([](const Call& call) {
      if (call.from == 0 || call.to == 0) return Fate::kLose;
      if (IsRequest(call, kRequestVote)) return Fate::kHold;
      return call.from == 1 ? Fate::kDeliver : Fate::kLose;
    });
    const auto stands_again = [&] {
      return ReadVoteRequest(*NewestHeld(cluster, 1, 2)).term > term;
    };
    if (!director.TryAwait(stands_again, absl::Seconds(10)))
      return director.TryAgain("the second candidate started another election");
    director.Deliver(to_2);
    SleepMillis(4000);  // until n0 has stepped down
    director.Deliver(to_0);
    AgreeAgain(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
}

// The fields that RequestVote and PreVote have in common.
struct ClaimedLogEnd {
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;

  bool operator==(const ClaimedLogEnd&) const = default;
};
BOOST_DESCRIBE_STRUCT(ClaimedLogEnd, (), (last_log_index, last_log_term))

// REQUIRES: the candidate has heard from no leader between the two requests.
void CheckSameLogEnd(Cluster& cluster, const Call& vote_request, const Call& pre_vote) {
  const auto real = labgob::Decode<ClaimedLogEnd>(vote_request.args).value_or(ClaimedLogEnd{});
  const auto claimed = labgob::Decode<ClaimedLogEnd>(pre_vote.args).value_or(real);
  if (claimed == real) return;
  cluster.Accuse(pre_vote.from, raft_rules::kUpToDate,
                 absl::StrFormat("n%d asked for votes with a log that ends at index %d of term %d",
                                 pre_vote.from, real.last_log_index, real.last_log_term),
                 {.advice = absl::StrFormat(
                      "It has received no entry since, but its PreVote says index %d of term %d.",
                      claimed.last_log_index, claimed.last_log_term),
                  .citation = "The receiver compares logs as for a vote, so both requests must "
                              "describe the last entry (section 9.6 of the dissertation)."});
}

// The voter enters the candidate's term, and then receives the PreVote for that term again. The oracles
// check that it refuses.
void RepeatPreVoteBehindVote(Cluster& cluster, const Director& director, Call vote_request,
                             uint64_t pre_vote_id) {
  const Call pre_vote = *director.LastSent(
      [=](const Call& call) { return call.id == pre_vote_id && IsRequest(call); });
  cluster.network().Repeat(vote_request);
  SleepMillis(25);
  cluster.network().Repeat(pre_vote);
  SleepMillis(25);
}

// Each granted pre-vote reaches its candidate only when it has expired: two after a request from the
// leader, and two after the term for which they were granted has begun. One of each pair arrives
// while the candidate asks for new pre-votes. The oracles check that none of them starts an election.
void DeliverExpiredPreVotes(Cluster& cluster, Director& director) {
  const int leader = AwaitCalm(cluster).leader;
  const int candidate = cluster.After(leader);
  const auto has_entry = [=](const Call& call) {
    return IsBetween(call, leader, candidate) && IsRequest(call, kAppendEntries) &&
           !ReadAppendRequest(call).entries.empty();
  };
  director.SetRule([=](const Call& call) {
    if (has_entry(call)) return Fate::kHold;
    if (call.from != candidate || call.method != kPreVote) return Fate::kLose;
    return GrantsPreVote(call) ? Fate::kHold : Fate::kDeliver;
  });
  director.Forget();
  director.Give(leader);

  std::vector<Call> grants;
  const auto await_grant = [&] {
    const sim::Nanos since = cluster.world().now();
    const auto is_new = [=](const Call& call) {
      return call.sent_at > since && GrantsPreVote(call);
    };
    std::optional<Call> grant;
    const auto has_come = [&] {
      SleepMillis(10);
      grant = director.FindHeld(is_new);
      return grant.has_value();
    };
    if (!director.TryAwait(has_come, raft_rules::kTimerRuns.time())) return false;
    grants.push_back(*grant);
    return true;
  };
  if (!await_grant() || !await_grant()) return;
  const std::optional<Call> entry = director.FindHeld(has_entry);
  if (!entry.has_value()) return;
  director.Deliver(*entry);
  director.Deliver(grants[0]);
  if (!await_grant()) return;
  director.Deliver(grants[1]);

  if (!await_grant() || !await_grant()) return;
  director.Deliver(grants[4]);  // this one is valid, and starts the next term
  SleepMillis(25);
  director.Deliver(grants[2]);
  if (!await_grant()) return;
  director.Deliver(grants[3]);
  SleepMillis(25);
  const Call* const vote_request = director.LastSent([&](const Call& call) {
    return IsBetween(call, candidate, grants[4].to) && IsRequest(call, kRequestVote);
  });
  if (vote_request == nullptr) return;
  CheckSameLogEnd(cluster, *vote_request, grants[5]);
  RepeatPreVoteBehindVote(cluster, director, *vote_request, grants[4].id);
}

// A candidate asks for pre-votes again, and then wins by a late vote. A Raft may also ignore that vote.
LAB_TEST(Raft2E, LateYes, 1, "Granted pre-votes arrive too late") {
  sim::Enforce(raft_rules::kPreVoteFirst);
  sim::Enforce(raft_rules::kAsksForPreVotes);
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster);
  const int old_leader = AwaitCalm(cluster).leader;
  const int candidate = cluster.After(old_leader);
  cluster.Disconnect(old_leader);
  bool has_stood = false;
  director.SetRule([&has_stood, candidate](const Call& call) {
    if (call.from != candidate) return Fate::kLose;
    has_stood = has_stood || IsReply(call, kRequestVote);
    return has_stood && IsReply(call) ? Fate::kHold : Fate::kDeliver;
  });
  const auto held = [&director](const char* method) {
    return director.FindHeld([method](const Call& call) { return IsReply(call, method); });
  };
  director.TryAwait([&] { return held(kPreVote).has_value(); }, absl::Seconds(10));
  const std::optional<Call> vote = held(kRequestVote);
  const std::optional<Call> yes = held(kPreVote);
  director.SetRule([candidate](const Call& call) {
    return call.from == candidate ? Fate::kDeliver : Fate::kLose;
  });
  if (vote.has_value()) director.Deliver(*vote);
  const auto before = cluster.GetState(candidate);
  if (yes.has_value() && before.has_value() && before->is_leader) {
    director.Deliver(*yes);
    if (cluster.GetState(candidate)->term > before->term) {
      cluster.Accuse(candidate, raft_rules::kSteadyLeader,
                     absl::StrFormat("n%d led term %d, and started another election when a late "
                                     "reply to its PreVote arrived",
                                     candidate, before->term),
                     {.advice = "A leader must ignore such a reply."});
    }
  }
  director.Heal();
  cluster.Connect(old_leader);
  DeliverExpiredPreVotes(cluster, director);
  AgreeAgain(cluster, director);
}

LAB_TEST(Raft2E, PreVotesDelayNobody, 3, "A PreVote does not reset an election timer") {
  sim::Enforce(raft_rules::kAsksForPreVotes);
  Cluster cluster(world, {.servers = 3, .steady = true});
  Director director(cluster, "a follower receives only PreVotes");
  const Reign reign = AwaitCalm(cluster);
  cluster.Crash(reign.leader);
  director.SetRule(
      [](const Call& call) { return IsRequest(call, kPreVote) ? Fate::kHold : Fate::kLose; });
  const Call first = director.AwaitHeld([&](const Call& call) { return call.to != reign.leader; },
                                        "a server that has lost its leader sent a PreVote");
  const auto asks = [&](const Call& call) {
    return call.from == first.to && IsRequest(call, kPreVote);
  };
  for (int copy = 0; copy < raft_rules::kPreVoteTimer.time() / absl::Milliseconds(30) &&
                     director.LastSent(asks) == nullptr;
       ++copy) {
    cluster.network().Repeat(first);
    SleepMillis(30);
  }
  if (director.LastSent(asks) == nullptr) {
    cluster.Accuse(first.to, raft_rules::kPreVoteTimer,
                   absl::StrFormat("n%d has heard from no leader for %s but sent no PreVote",
                                   first.to, raft_rules::kPreVoteTimer.Shown()),
                   {.advice = absl::StrFormat("It receives one from n%d every 30 ms.", first.from),
                    .citation = "A PreVote changes nothing at its receiver, not even the election "
                                "timer (section 9.6 of the dissertation)."});
  }
  director.Heal();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  director.MaybeRestartAll();
}

// A follower needs a snapshot. The other follower is cut off, so the leader has no majority. Returns the
// leader, or nothing if it has lost its term.
std::optional<Reign> LeaveLeaderAlone(Cluster& cluster) {
  cluster.HealAll();
  const Reign reign = AwaitCalm(cluster);
  cluster.Disconnect(cluster.After(reign.leader));
  for (int64_t i = 0; i < 3 * raft_rules::kLogSize.count(1); ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  }
  const auto state = cluster.GetState(reign.leader);
  if (!state.has_value() || !state->is_leader || state->term != reign.term) return std::nullopt;
  cluster.Disconnect(cluster.After(reign.leader, 2));
  return reign;
}

// The first round measures when a leader without a majority steps down. In the others, a follower
// answers a snapshot shortly before that moment.
LAB_TEST(Raft2E, SnapshotIsHeard, 2, "A snapshot reply counts toward the leader's majority") {
  Cluster cluster(world, {.servers = 3, .snapshots = true, .steady = true});
  labrpc::Network& network = cluster.network();
  network.SetLongDelays(false);
  std::optional<absl::Duration> patience;
  for (int round = 0; round < 3; ++round) {
    const std::optional<Reign> reign = LeaveLeaderAlone(cluster);
    if (!reign.has_value()) continue;
    const auto leads = [&] { return cluster.GetState(reign->leader).value().is_leader; };
    const absl::Time began = sim::Now();
    if (!patience.has_value()) {
      while (leads() && sim::Now() < began + raft_rules::kStepDown.time()) SleepMillis(10);
      if (leads()) return AwaitStepDown(cluster, *reign);
      patience = sim::Now() - began;
      continue;
    }
    const int follower = cluster.After(reign->leader);
    sim::SleepFor(*patience - absl::Milliseconds(50 + cluster.chance().Choose(150, "earlier")));
    network.Hold([](const Call& call) { return IsReply(call, kInstallSnapshot); });
    cluster.Connect(follower);
    while (network.Held().empty() && sim::Now() < began + 2 * *patience) SleepMillis(1);
    network.Hold({});
    cluster.Disconnect(follower);
    const bool is_answered = !network.Held().empty();
    for (const Call& reply : network.Held()) network.Release(reply.id);
    SleepMillis(1);
    if (!is_answered || !leads()) continue;
    // No election timeout is as short as this.
    const absl::Duration stay = std::min(absl::Milliseconds(120), *patience / 4);
    sim::SleepFor(stay);
    if (leads()) continue;
    cluster.Accuse(
        follower, raft_rules::kSteadyLeader,
        absl::StrFormat("n%d replied to a snapshot from n%d, so that leader had reached a majority",
                        follower, reign->leader),
        {.advice = absl::StrFormat("But less than %d ms later, n%d is no longer the leader.",
                                   absl::ToInt64Milliseconds(stay) + 2, reign->leader)});
  }
}

}  // namespace
}  // namespace tests
