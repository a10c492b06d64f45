// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/steady.h"

#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/harness/plural.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

bool Leads(Cluster& cluster, const Reign& reign) {
  const auto state = cluster.GetState(reign.leader);
  return state.has_value() && state->is_leader && state->term == reign.term;
}

[[noreturn]] void FailDeposed(Cluster& cluster, const Reign& reign, std::string_view why) {
  const auto state = cluster.GetState(reign.leader);
  cluster.Fail(raft_rules::kSteadyLeader,
               absl::StrFormat("n%d led term %d and could always reach a majority, but it no "
                               "longer leads that term (now it is in term %d). %s",
                               reign.leader, reign.term, state.has_value() ? state->term : 0, why));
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
  cluster.Fail(raft_rules::kLeaderStays,
               "nothing failed, but in 5 tries no leader kept its term for 1 s. A server that "
               "hears from its leader must not start an election (section 5.2)");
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
                std::string_view why) {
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
    cluster.Fail(raft_rules::kSteadyLeader,
                 absl::StrFormat("n%d accepted a command at index %d, and %s later only %s had "
                                 "applied it; %d servers can reach the leader",
                                 reign.leader, started->index, raft_rules::kSteadyLeader.Shown(),
                                 Counted(applied, "server"), servers));
  }
}

void CheckGaveWay(Cluster& cluster, const Reign& reign, int seconds) {
  const auto state = cluster.GetState(reign.leader);
  if (!state.has_value() || !state->is_leader) return;
  cluster.Fail(raft_rules::kStepDown,
               absl::StrFormat("n%d claims to lead term %d, but no majority has replied to it for "
                               "%d s. A leader without a majority must step down after an election "
                               "timeout (section 6.2 of the dissertation)",
                               reign.leader, state->term, seconds));
}

void AwaitStepDown(Cluster& cluster, const Reign& reign) {
  sim::SleepFor(raft_rules::kStepDown.time());
  CheckGaveWay(cluster, reign,
               static_cast<int>(absl::ToInt64Seconds(raft_rules::kStepDown.time())));
}

void AwaitElected(Cluster& cluster, std::string_view why) {
  for (int look = 0; look < raft_rules::kHardElection.time() / absl::Milliseconds(100); ++look) {
    for (int server = 0; server < cluster.size(); ++server) {
      if (!cluster.connected(server)) continue;
      if (cluster.Leads(server)) return;
    }
    SleepMillis(100);
  }
  cluster.Fail(raft_rules::kHardElection,
               absl::StrFormat("no leader in %s. %s", raft_rules::kHardElection.Shown(), why));
}

Reign AwaitTransfer(Cluster& cluster, const Reign& reign, int successor) {
  if (!cluster.Transfer(reign.leader, successor)) {
    cluster.Fail(raft_rules::kTransfer,
                 absl::StrFormat("n%d leads term %d, but its TransferLeadership(%d) returned false",
                                 reign.leader, reign.term, successor));
  }
  for (int look = 0; look < raft_rules::kTransfer.time() / absl::Milliseconds(10); ++look) {
    SleepMillis(10);
    const auto state = cluster.GetState(successor);
    if (!state.has_value() || !state->is_leader) continue;
    if (state->term == reign.term + 1) return {.leader = successor, .term = state->term};
    cluster.Fail(
        raft_rules::kTransfer,
        absl::StrFormat("n%d handed over in term %d, and n%d leads term %d. One election is "
                        "enough: every server grants its vote, even the old leader, because the "
                        "leader itself asked for this election (section 4.2.3 of the dissertation)",
                        reign.leader, reign.term, successor, state->term));
  }
  cluster.Fail(
      raft_rules::kTransfer,
      absl::StrFormat("n%d began to hand over to n%d, but %s later n%d is not the leader. The "
                      "leader brings its successor's log up to date and sends TimeoutNow. The "
                      "successor starts an election at once, without PreVote, and asks for votes "
                      "with RequestVoteNow (section 3.10 of the dissertation)",
                      reign.leader, successor, raft_rules::kTransfer.Shown(), successor));
}

}  // namespace tests
