// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/slots.h"

#include <algorithm>

#include "tests/cluster/sweep.h"

namespace tests {

bool DrawUnusual(sim::World& world) { return world.choices("values").Chance(1, 2, "unusual"); }

void AwaitSlots(PaxosCluster& cluster, int64_t last) {
  for (int64_t slot = 1; slot <= last; ++slot) cluster.AwaitDecision(slot, cluster.All());
}

void FinishKnownSlots(PaxosCluster& cluster, int server) {
  int64_t known = 0;
  while (cluster.HasDecided(server, known + 1)) ++known;
  if (known > 0) cluster.Done(server, known);
}

void RunSlotSwarm(sim::World& world, const Climate& climate, bool forgets) {
  const int servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3;
  const Forecast forecast = DrawForecast(world, climate);
  PaxosCluster cluster(world, {.servers = servers,
                               .slowest_save = forecast.slowest_save,
                               .unusual_values = DrawUnusual(world)});
  sim::Choices& chance = cluster.chance();
  Weather weather(cluster.servers(), forecast);
  constexpr int64_t kSlots = 25;
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    // Some servers begin at once, and others come later to a slot that may be decided.
    for (const int server : cluster.All()) {
      if (chance.Chance(1, 2, "starts")) cluster.Start(server, slot);
      const auto earlier = static_cast<int64_t>(chance.Choose(4, "earlier"));
      if (chance.Chance(1, 4, "late")) cluster.Start(server, std::max<int64_t>(slot - earlier, 1));
      if (forgets && chance.Chance(1, 6, "done")) FinishKnownSlots(cluster, server);
      if (forgets && chance.Chance(1, 8, "min")) cluster.CheckMin(server);
      weather.Aim(server);
    }
    // A proposer may stand still in the middle of its ballot.
    const int sleeper = static_cast<int>(chance.Choose(4 * cluster.All().size(), "sleeper"));
    if (sleeper < servers) cluster.servers().Pause(sleeper);
    SleepMillis(static_cast<int64_t>(chance.Choose(300, "pause")));
    if (sleeper < servers) cluster.servers().Resume(sleeper);
  }
  weather.End();
  cluster.servers().HealAll();
  // A server that lost its power has forgotten what it wanted to propose or to tell.
  for (int64_t slot = 1; slot <= kSlots; ++slot) {
    for (const int server : cluster.All()) cluster.Start(server, slot);
  }
  AwaitSlots(cluster, kSlots);
}

void SweepSlots(sim::World& world, bool (*allows)(const Deviation&)) {
  PaxosCluster cluster(world, {.servers = 3});
  Cluster& servers = cluster.servers();
  int64_t slot = 0;
  const auto decide = [&] {
    servers.HealAll();
    for (const int server : cluster.All()) cluster.StartOnce(server, slot);
    cluster.AwaitDecision(slot, cluster.All());
  };
  const auto play = [&] {
    cluster.Start(0, ++slot);
    SleepMillis(30);
  };
  // The rival's messages reach the server while its fiber waits.
  const auto rival = [&](int server) { cluster.StartOnce(servers.After(server), slot); };
  Sweep(servers).Run({{.about = "a server proposes",
                       .play = play,
                       .supply = rival,
                       .after = decide,
                       .allows = allows}},
                     32);
  if (allows == NoCrashes) return;
  for (const int server : cluster.All()) servers.Crash(server);
  decide();
}

}  // namespace tests
