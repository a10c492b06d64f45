// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/steady.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "tests/harness/plural.h"
#include "tests/oracles/rules.h"
#include "tests/raft/support/elective_calls.h"

namespace tests {
namespace {

using labrpc::Call;

struct PreVoteAnswer {
  bool would_vote = false;
};
BOOST_DESCRIBE_STRUCT(PreVoteAnswer, (), (would_vote))

// The voters after the leader, in a ring, without whom the others lack one vote.
std::set<int> MissingVoters(const Cluster& cluster, const std::set<int>& voters, int leader) {
  const size_t count = voters.size() - voters.size() / 2;
  std::set<int> missing;
  for (int steps = 1; missing.size() < count; ++steps) {
    const int server = cluster.After(leader, steps);
    if (voters.contains(server)) missing.insert(server);
  }
  return missing;
}

// Waits for the next request of this kind, and a moment for the replies of its round. Returns false
// if none comes within the time in which an election timer must expire.
bool TryAwaitRequest(Director& director, int from, int to, const char* method) {
  size_t next = director.sent().size();
  const auto has_left = [&] {
    SleepMillis(10);
    for (; next < director.sent().size(); ++next) {
      const Call& call = director.sent()[next];
      if (IsBetween(call, from, to) && IsRequest(call, method)) return true;
    }
    return false;
  };
  if (!director.TryAwait(has_left, raft_rules::kTimerRuns.time())) return false;
  SleepMillis(25);
  return true;
}

bool Leads(Cluster& cluster, const Reign& reign) {
  const auto state = cluster.GetState(reign.leader);
  return state.has_value() && state->is_leader && state->term == reign.term;
}

[[noreturn]] void FailDeposed(Cluster& cluster, const Reign& reign, const sim::Explanation& why) {
  const auto state = cluster.GetState(reign.leader);
  cluster.Accuse(reign.leader, raft_rules::kSteadyLeader,
                 absl::StrFormat("n%d led term %d and could always reach a majority, but it no "
                                 "longer leads that term (now it is in term %d)",
                                 reign.leader, reign.term, state.has_value() ? state->term : 0),
                 why);
}

}  // namespace

Reign AwaitCalm(Cluster& cluster) {
  for (int tries = 0; tries < 5; ++tries) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const auto state = cluster.GetState(leader);
    SleepMillis(1000);
    if (!state.has_value()) continue;
    const Reign reign{.leader = leader, .term = state->term};
    if (Leads(cluster, reign) && cluster.CheckTerms() == reign.term) return reign;
  }
  cluster.Fail(
      raft_rules::kLeaderStays, "nothing failed, but in 5 tries no leader kept its term for 1 s",
      {.citation =
           "A server that hears from its leader must not start an election (section 5.2)."});
}

void LinkOnly(Cluster& cluster, const std::vector<std::pair<int, int>>& links) {
  const std::set<std::pair<int, int>> kept(links.begin(), links.end());
  for (int one = 0; one < cluster.size(); ++one) {
    for (int other = one + 1; other < cluster.size(); ++other) {
      if (!kept.contains({one, other}) && !kept.contains({other, one})) cluster.CutPair(one, other);
    }
  }
}

void CheckStays(Cluster& cluster, const Reign& reign, absl::Duration time, int servers,
                const sim::Explanation& why) {
  const absl::Time end = sim::Now() + time;
  while (sim::Now() < end) {
    const auto started = cluster.Start(reign.leader, cluster.NewCommand());
    if (!started.has_value() || !started->is_leader || started->term != reign.term) {
      FailDeposed(cluster, reign, why);
    }
    for (int look = 0; look < raft_rules::kSteadyLeader.time() / absl::Milliseconds(200); ++look) {
      SleepMillis(200);
      if (!Leads(cluster, reign)) FailDeposed(cluster, reign, why);
    }
    const int applied = cluster.CountApplied(started->index);
    if (applied >= servers) continue;
    cluster.Accuse(
        reign.leader, raft_rules::kSteadyLeader,
        absl::StrFormat("n%d accepted a command at index %d, and %s later only %s had applied it",
                        reign.leader, started->index, raft_rules::kSteadyLeader.Shown(),
                        Counted(applied, "server")),
        {.advice = absl::StrFormat("%d servers can reach the leader.", servers)});
  }
}

void CheckGaveWay(Cluster& cluster, const Reign& reign, int seconds) {
  const auto state = cluster.GetState(reign.leader);
  if (!state.has_value() || !state->is_leader) return;
  cluster.Accuse(
      reign.leader, raft_rules::kStepDown,
      absl::StrFormat("n%d claims to lead term %d, but no majority has replied to it for %d s",
                      reign.leader, state->term, seconds),
      {.citation = "A leader without a majority must step down after an election timeout (section "
                   "6.2 of the dissertation)."});
}

void AwaitStepDown(Cluster& cluster, const Reign& reign) {
  sim::SleepFor(raft_rules::kStepDown.time());
  CheckGaveWay(cluster, reign,
               static_cast<int>(absl::ToInt64Seconds(raft_rules::kStepDown.time())));
}

void AwaitElected(Cluster& cluster, const sim::Explanation& why) {
  for (int look = 0; look * absl::Milliseconds(100) < raft_rules::kHardElection.time(); ++look) {
    for (int server = 0; server < cluster.size(); ++server) {
      if (!cluster.connected(server)) continue;
      if (cluster.Leads(server)) return;
    }
    SleepMillis(100);
  }
  cluster.Fail(raft_rules::kHardElection,
               absl::StrFormat("no leader in %s", raft_rules::kHardElection.Shown()), why);
}

Reign AwaitTransfer(Cluster& cluster, const Reign& reign, int successor) {
  if (!ElectiveCalls(cluster).Transfer(reign.leader, successor)) {
    cluster.Accuse(
        reign.leader, raft_rules::kTransfer,
        absl::StrFormat("n%d leads term %d, but its TransferLeadership(%d) returned false",
                        reign.leader, reign.term, successor));
  }
  for (int look = 0; look < raft_rules::kTransfer.time() / absl::Milliseconds(10); ++look) {
    SleepMillis(10);
    const auto state = cluster.GetState(successor);
    if (!state.has_value() || !state->is_leader) continue;
    if (state->term == reign.term + 1) return {.leader = successor, .term = state->term};
    cluster.Accuse(
        reign.leader, raft_rules::kTransfer,
        absl::StrFormat("n%d handed over in term %d, and n%d leads term %d", reign.leader,
                        reign.term, successor, state->term),
        {.citation =
             "One election is enough: every server grants its vote, even the old leader, because "
             "the leader itself asked for this election (section 4.2.3 of the dissertation)."});
  }
  cluster.Accuse(
      reign.leader, raft_rules::kTransfer,
      absl::StrFormat("n%d began to hand over to n%d, but %s later n%d is not the leader",
                      reign.leader, successor, raft_rules::kTransfer.Shown(), successor),
      {.citation = "The leader brings its successor's log up to date and sends TimeoutNow. The "
                   "successor starts an election at once, without PreVote, and asks for votes with "
                   "RequestVoteNow (section 3.10 of the dissertation)."});
}

std::set<int> AllServers(const Cluster& cluster) {
  std::set<int> all;
  for (int server = 0; server < cluster.size(); ++server) all.insert(server);
  return all;
}

bool GrantsPreVote(const Call& call) {
  if (!IsReply(call, kPreVote)) return false;
  return labgob::Decode<PreVoteAnswer>(call.reply).value_or(PreVoteAnswer{}).would_vote;
}

bool TryAwaitStepDown(Cluster& cluster, Director& director, int server) {
  const auto has_stepped_down = [&] {
    SleepMillis(50);
    return !cluster.Leads(server);
  };
  return director.TryAwait(has_stepped_down, raft_rules::kStepDown.time());
}

// ---- One voter short of a majority. ----

ShortQuorum::ShortQuorum(Cluster& cluster, Director& director, const Reign& reign,
                         const std::set<int>& voters)
    : cluster_(cluster),
      director_(director),
      reign_(reign),
      voters_(voters),
      missing_(MissingVoters(cluster, voters, reign.leader)),
      committed_before_(cluster.last_committed()) {
  sim::Log(sim::Topic::kTest, "n%d reaches only %d of the voters {%s}: n%s cannot be reached",
           reign.leader, voters.size() / 2, absl::StrJoin(voters, " "),
           absl::StrJoin(missing_, ", n"));
  director.SetRule([missing = missing_](const Call& call) {
    return missing.contains(call.from) || missing.contains(call.to) ? Fate::kLose : Fate::kDeliver;
  });
}

void ShortQuorum::CheckLeaderGivesUp(const sim::Rule& commit_rule) {
  cluster_.Start(reign_.leader, cluster_.NewCommand());
  const bool has_stepped_down = TryAwaitStepDown(cluster_, director_, reign_.leader);
  cluster_.CheckNothingAppliedFrom(
      committed_before_ + 1,
      absl::StrFormat("the entry needs a majority of the voters {%s}, but n%s received nothing",
                      absl::StrJoin(voters_, " "), absl::StrJoin(missing_, ", n")),
      commit_rule);
  if (has_stepped_down) return;
  CheckGaveWay(cluster_, reign_,
               static_cast<int>(absl::ToInt64Seconds(raft_rules::kStepDown.time())));
}

void ShortQuorum::LetCampaign(int candidate) {
  WithholdPreVotes(candidate);
  WithholdVotes(candidate);
}

// The pre-votes of two rounds arrive together, so each of their senders could be counted twice.
void ShortQuorum::WithholdPreVotes(int candidate) {
  director_.SetRule([candidate, missing = missing_](const Call& call) {
    if (call.from != candidate || missing.contains(call.to)) return Fate::kLose;
    return GrantsPreVote(call) ? Fate::kHold : Fate::kDeliver;
  });
  const int asked = *missing_.begin();
  for (int round = 0; round < 2; ++round) {
    if (!TryAwaitRequest(director_, candidate, asked, kPreVote)) break;
  }
  // The newest come first, because a candidate may stop waiting for a reply.
  std::vector<Call> held = cluster_.network().Held();
  std::ranges::reverse(held);
  for (const Call& call : held) {
    if (GrantsPreVote(call)) director_.Deliver(call);
  }
}

void ShortQuorum::WithholdVotes(int candidate) {
  director_.SetRule([candidate, missing = missing_](const Call& call) {
    const bool travels = call.method == kPreVote || !missing.contains(call.to);
    return call.from == candidate && travels ? Fate::kDeliver : Fate::kLose;
  });
  TryAwaitRequest(director_, candidate, *missing_.begin(), kRequestVote);
  cluster_.GetState(candidate);  // checks a claim to lead, even before the first heartbeat
}

void ShortQuorum::LeaveBareMajority() {
  for (const int server : missing_) {
    if (server != *missing_.begin()) cluster_.Disconnect(server);
  }
  director_.Heal();
}

void CheckBoundary(Cluster& cluster, Director& director, const Reign& reign,
                   const std::set<int>& voters) {
  ShortQuorum quorum(cluster, director, reign, voters);
  quorum.CheckLeaderGivesUp(cluster.has_founders() ? raft_rules::kVotersCommit
                                                   : raft_rules::kCommitMajority);
  quorum.LetCampaign(reign.leader);
  quorum.LeaveBareMajority();
  const int majority = static_cast<int>(voters.size()) / 2 + 1;
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = majority, .retry = true});
  cluster.HealAll();
}

}  // namespace tests
