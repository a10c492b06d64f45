// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/swarm.h"

#include "tests/harness/seed_variants.h"
#include "tests/raft/support/faults/requests.h"
#include "tests/raft/support/faults/rush.h"

namespace tests {
namespace {

// A call to an unreachable server may hang for 7 s more. A Raft with only one call to each peer at
// a time must have the time to notice.
constexpr absl::Duration kCallsEnd = absl::Seconds(3);

}  // namespace

void RunSwarm(sim::World& world, const Swarm& swarm) {
  const Forecast forecast = DrawForecast(world, swarm.climate);
  sim::Choices& options = world.choices("options " + swarm.climate.stream);
  Cluster cluster(world,
                  {
                      .servers = world.choices("test").Chance(1, 2, "five") ? 5 : 3,
                      .snapshots = swarm.snapshots,
                      .slowest_save = forecast.slowest_save,
                      .pauses_at_snapshots = swarm.snapshots && options.Chance(1, 5, "pauses"),
                      .service_asks = swarm.commands && options.Chance(1, 5, "asks"),
                      .steady = swarm.steady,
                      .echoes = world.choices("test").Chance(3, 4, "echoes"),
                      .service_pause_millis = 10,
                  });
  if (cluster.chance().Chance(1, 2, "begin-calm")) cluster.AwaitOneLeader();
  Weather weather(cluster, forecast);
  weather.SetResumed([&](int server) { AskAmidst(cluster, server, swarm.commands); });
  Requests(cluster, weather, {.commands = swarm.commands, .transfers = swarm.steady})
      .MakeFor(swarm.length);
  weather.End();
  cluster.EndPausesAtSnapshots();

  const int majority = cluster.HealMajority();
  sim::SleepFor(kCallsEnd);
  if (!swarm.commands) {
    cluster.AwaitOneLeader();
    cluster.HealAll();
    cluster.AwaitOneLeader();
    return;
  }
  // A pause also heals, and would hide the mistakes that need a command at once. So only half of the
  // runs end in silence.
  const bool ends_in_silence = VariantOfSeed(world, 2) == 0;
  if (ends_in_silence) cluster.CheckCatchUpInSilence();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = majority, .retry = true});
  cluster.HealAll();
  if (ends_in_silence) cluster.CheckCatchUpInSilence();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  cluster.CheckCompaction();
}

}  // namespace tests
