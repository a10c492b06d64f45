// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SC: a Raft runs on the log, and all its servers lose power at once. The oracles of lab 2 check
// that no committed entry changes.

#include "sim/sim.h"
#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/storage/logged_servers.h"

namespace tests {
namespace {

void AgreeSeveralTimes(Cluster& cluster, int servers, uint64_t commands) {
  for (uint64_t i = 0; i < commands; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = servers, .retry = true});
  }
}

// Commands come until each server is in the middle of a save, or has nothing more to save.
void CutPowerInSaves(Cluster& cluster) {
  const int leader = cluster.AwaitOneLeader();
  for (int server = 0; server < cluster.size(); ++server) {
    const auto saves = static_cast<int>(cluster.chance().Choose(4, "saves"));
    LoggedServers::Current().StallAfter(server, server == leader ? 3 + saves : saves);
  }
  for (int i = 0; i < 12; ++i) {
    sim::Go("client", [&cluster, leader] { cluster.Start(leader, cluster.NewCommand()); });
    SleepMillis(3);
  }
  for (int server = 0; server < cluster.size(); ++server) cluster.Crash(server);
  for (int server = 0; server < cluster.size(); ++server) cluster.RestartAndConnect(server);
}

void SurvivePowerCuts(sim::World& world, const Cluster::Options& options) {
  LoggedServers::Install(world);
  Cluster cluster(world, options);
  for (int round = 0; round < 8; ++round) {
    AgreeSeveralTimes(cluster, cluster.size(), 1 + cluster.chance().Choose(6, "commands"));
    CutPowerInSaves(cluster);
  }
  AgreeSeveralTimes(cluster, cluster.size(), 1);
}

LAB_TEST(PowerSC, AllServers, 5, "All servers lose power while saving") {
  SurvivePowerCuts(world, {.servers = 5});
}

LAB_TEST(PowerSC, WithSnapshots, 5, "All servers lose power while saving, with snapshots") {
  SurvivePowerCuts(world, {.servers = 3, .snapshots = true});
}

// If the damaged server forgot its entries, it could elect a leader that lacks them.
LAB_TEST(PowerSC, DamagedServer, 20, "A damaged server stays down; the majority continues") {
  LoggedServers::Install(world);
  Cluster cluster(world, {.servers = 3});
  AgreeSeveralTimes(cluster, 3, 1);
  const int leader = cluster.AwaitOneLeader();
  const int damaged = cluster.After(leader);
  const int behind = cluster.After(leader, 2);
  cluster.Disconnect(behind);
  AgreeSeveralTimes(cluster, 2, 6);
  for (int server = 0; server < cluster.size(); ++server) cluster.Crash(server);
  if (!cluster.up(damaged)) LoggedServers::Current().Damage(damaged);

  cluster.RestartAndConnect(damaged);
  cluster.RestartAndConnect(behind);
  SleepMillis(1000);
  if (LoggedServers::Current().HasRefused(damaged)) cluster.Crash(damaged);
  cluster.RestartAndConnect(leader);
  AgreeSeveralTimes(cluster, 2, 2);
}

}  // namespace
}  // namespace tests
