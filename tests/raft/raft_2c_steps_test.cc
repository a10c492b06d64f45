// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: checks of the page's first step. They give no points. No server restarts: the oracles check
// that a save comes before each message that depends on it.

#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

LAB_TEST(Step2C, SavesBeforeSending, 0, "Servers save their terms, votes and entries") {
  sim::Enforce(raft_rules::kSaveTerm);
  sim::Enforce(raft_rules::kSaveVote);
  sim::Enforce(raft_rules::kSaveEntries);
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  cluster.CheckSomethingIsSaved();
  // Now a majority needs the leader's own copy.
  cluster.Disconnect(cluster.After(cluster.AwaitOneLeader()));
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
}

LAB_TEST(Step2C, SavesNewTerm, 0, "A server saves a term in which it has not voted") {
  sim::Enforce(raft_rules::kSaveTerm);
  Cluster cluster(world, {.servers = 3});
  const int old_leader = cluster.AwaitOneLeader();
  cluster.Disconnect(old_leader);
  cluster.AwaitOneLeader();
  cluster.Connect(old_leader);
  SleepMillis(1000);  // it answers the new leader's heartbeats
}

}  // namespace
}  // namespace tests
