// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/lasting_faults.h"

#include <utility>

#include "absl/strings/str_format.h"

namespace tests {
namespace {

struct StaleRound {
  int server = 0;
  StaleRole role = StaleRole::kFollower;
  const LastingPhase* phase = nullptr;
};

void PlayStaleRound(Cluster& servers, const StaleRound& round) {
  if (round.role == StaleRole::kLeader) {
    TryToElect(servers, round.server);
  } else if (AwaitNewestLeader(servers) == round.server) {
    TryToElect(servers, servers.After(round.server));
  }
  round.phase->enter();
  const char* const role = servers.Leads(round.server) ? "previous leader" : "follower";
  servers.Partition({round.server});
  round.phase->check(
      {.server = round.server,
       .because = absl::StrFormat("a majority of %s is connected",
                                  servers.name().empty() ? "the servers" : servers.name()),
       .explanation = {
           .advice = absl::StrFormat(
               "Only the %s n%d is cut off from that majority, and it still answers calls.", role,
               servers.NodeOf(round.server))}});
  servers.Partition({});
  SleepMillis(300);  // the server catches up, or its newer term deposes the leader
}

}  // namespace

int NewestLeader(Cluster& servers) {
  int leader = -1;
  int64_t newest = -1;
  for (int server = 0; server < servers.size(); ++server) {
    const auto state = servers.GetState(server);
    if (!state.has_value() || !state->is_leader || state->term <= newest) continue;
    leader = server;
    newest = state->term;
  }
  return leader;
}

int AwaitNewestLeader(Cluster& servers) {
  const absl::Time end = sim::Now() + absl::Seconds(10);
  for (; sim::Now() < end; SleepMillis(10)) {
    if (const int leader = NewestLeader(servers); leader >= 0) return leader;
  }
  return servers.AwaitOneLeader();  // it fails the run with an explanation
}

void TryToElect(Cluster& servers, int wanted) {
  for (int tries = 0; tries < 8; ++tries) {
    const int leader = AwaitNewestLeader(servers);
    if (leader == wanted) return;
    servers.Crash(leader);
    AwaitNewestLeader(servers);
    servers.RestartAndConnect(leader);
  }
}

void OutlastStaleServers(Cluster& servers, const std::vector<StaleRole>& roles,
                         const std::vector<LastingPhase>& phases) {
  // The rest of a run's time is for the last round, and for the wait that proves a failure.
  constexpr sim::Nanos kLastRound = 60'000'000'000;
  std::vector<StaleRound> rounds;
  for (int server = 0; server < servers.size(); ++server) {
    for (const StaleRole role : roles) {
      for (const LastingPhase& phase : phases) rounds.push_back({server, role, &phase});
    }
  }
  while (!rounds.empty() && servers.world().now() < kLastRound) {
    std::swap(rounds[servers.chance().Choose(rounds.size(), "round")], rounds.back());
    PlayStaleRound(servers, rounds.back());
    rounds.pop_back();
  }
}

}  // namespace tests
