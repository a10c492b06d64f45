// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3A: a fault-tolerant key/value service without snapshots. Many tests are named after MIT's.
// At the end of each test, the whole history must be linearizable.

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "linearizability/kv_model.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/kv_sweep.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/support/faults/crossings.h"
#include "tests/raft/support/services/client_links.h"

namespace tests {
namespace {

LAB_TEST(Kv3A, Basic, 3, "One client reads its own writes") {
  RunKvWorkload(world, {.clients = 1});
}

LAB_TEST(Kv3A, Speed, 4, "Operations take far less than a heartbeat interval") {
  RunKvSpeed(world, 0);
}

LAB_TEST(Kv3A, Concurrent, 5, "Many concurrent clients") { RunKvWorkload(world, {.clients = 5}); }

LAB_TEST(Kv3A, Unreliable, 5, "Many clients on an unreliable network") {
  RunKvWorkload(world, {.clients = 5, .unreliable = true});
}

// Checks that each client's appends are all in the value, once and in order. The check of the
// history would find a fault, too, but the failure here is clearer.
LAB_TEST(Kv3A, UnreliableOneKey, 5, "Many clients append to one key") {
  constexpr int kClients = 5;
  constexpr int kAppends = 10;
  KvCluster cluster(world, {.servers = 3, .clients = kClients + 1, .reliable = false});
  cluster.Put(0, "k", cluster.NewText());
  std::vector<std::vector<std::string>> texts(kClients);
  int working = kClients;
  for (int client = 0; client < kClients; ++client) {
    for (int i = 0; i < kAppends; ++i)
      texts[static_cast<size_t>(client)].push_back(cluster.NewText());
    sim::Go(absl::StrCat("client ", client), [&, client] {
      for (const std::string& text : texts[static_cast<size_t>(client)]) {
        cluster.Append(client, "k", text);
      }
      --working;
    });
  }
  while (working > 0) SleepMillis(5);
  const std::string value = cluster.Get(kClients, "k");
  for (int client = 0; client < kClients; ++client) {
    size_t last = 0;
    for (const std::string& text : texts[static_cast<size_t>(client)]) {
      const size_t at = value.find(text);
      if (at != value.npos && at >= last && value.find(text, at + 1) == value.npos) {
        last = at;
        continue;
      }
      cluster.FailForValue(
          kvraft_rules::kLinearizable,
          absl::StrFormat("client %d's Append(\"k\", \"%s\") is %s in the value %s", client, text,
                          at == value.npos ? "missing"
                          : at < last      ? "ahead of an earlier Append"
                                           : "more than once",
                          linearizability::Quoted(value)),
          text);
    }
  }
}

LAB_TEST(Kv3A, OnePartition, 7, "The majority continues, the minority waits") {
  const bool reliable = VariantOfSeed(world, 2) == 1;
  KvCluster cluster(world, {.servers = 5, .clients = 3, .reliable = reliable});
  constexpr int kMinor = 1, kOtherMinor = 2;
  const std::string a = cluster.NewText(), b = cluster.NewText(), c = cluster.NewText(),
                    d = cluster.NewText();
  cluster.Put(0, "1", a);
  std::vector<int> majority;
  const std::vector<int> minority = cluster.servers().CutOffLeader(&majority);
  cluster.ConnectClient(0, majority);
  cluster.ConnectClient(kMinor, minority);
  cluster.ConnectClient(kOtherMinor, minority);

  // The majority makes progress.
  cluster.Put(0, "1", b);
  cluster.CheckValue(0, "1", b);

  // The minority makes none.
  const auto put = cluster.Begin(kMinor, OperationKind::kPut, "1", c);
  const auto get = cluster.Begin(kOtherMinor, OperationKind::kGet, "1");
  SleepMillis(1000);
  for (const auto& pending : {put, get}) {
    if (!pending->done) continue;
    cluster.FailForReturn(*pending, "it can reach only a minority",
                          {.citation = "An operation may return only after its entry is committed, "
                                       "and a read must not be stale (section 8)."});
  }
  cluster.CheckValue(0, "1", b);
  cluster.Put(0, "1", d);
  cluster.CheckValue(0, "1", d);

  // The open operations complete after the partition has healed.
  cluster.servers().HealAll();
  for (int client = 0; client < 3; ++client) cluster.ConnectClientToAll(client);
  sim::SleepFor(kvraft_rules::kAfterPartition.time(1));
  cluster.AwaitDone(*put, kvraft_rules::kAfterPartition, "all servers are connected again");
  cluster.AwaitDone(*get, kvraft_rules::kAfterPartition, "all servers are connected again");
  if (cluster.Get(0, "1") == d) {
    cluster.FailForValue(
        kvraft_rules::kNeedsMajority,
        absl::StrFormat("client %d's Put(\"1\", \"%s\") returned, but the value is still \"%s\"",
                        kMinor, c, d),
        c,
        {.advice = "No majority could store its entry before the partition ended, so this Put must "
                   "come last."});
  }
  cluster.CheckValue(0, "1", c);
}

LAB_TEST(Kv3A, StaleServer, 1, "A stale follower or a deposed leader blocks no client") {
  RunKvStaleServers(world, /*has_snapshots=*/false);
}

LAB_TEST(Kv3A, ClientLinks, 2, "Clients reach different sides of a lasting partition") {
  KvCluster cluster(world, {.servers = kServersOfLinkedClients, .clients = kLinkedClients});
  VaryLinksOnKey(cluster, cluster.servers());
}

LAB_TEST(Kv3A, ManyPartitionsOneClient, 5, "Partitions and one client") {
  RunKvWorkload(world, {.clients = 1, .partitions = true});
}

LAB_TEST(Kv3A, ManyPartitionsManyClients, 5, "Partitions and many clients") {
  RunKvWorkload(world, {.clients = 5, .partitions = true});
}

LAB_TEST(Kv3A, PersistOneClient, 5, "All servers crash; one client") {
  RunKvWorkload(world, {.clients = 1, .crashes = true});
}

LAB_TEST(Kv3A, PersistConcurrent, 4, "All servers crash; many clients") {
  RunKvWorkload(world, {.clients = 5, .crashes = true});
}

LAB_TEST(Kv3A, PersistConcurrentUnreliable, 5, "Crashes and an unreliable network") {
  RunKvWorkload(world, {.clients = 5, .unreliable = true, .crashes = true});
}

LAB_TEST(Kv3A, PersistPartition, 5, "Crashes and partitions") {
  RunKvWorkload(world, {.clients = 5, .crashes = true, .partitions = true});
}

LAB_TEST(Kv3A, PersistPartitionUnreliable, 5, "Crashes, partitions and an unreliable network") {
  RunKvWorkload(world, {.clients = 5, .unreliable = true, .crashes = true, .partitions = true});
}

LAB_TEST(Kv3A, PersistPartitionUnreliableLinearizable, 5, "All faults together, on shared keys") {
  RunKvWorkload(world, {.clients = 15,
                        .servers = 7,
                        .unreliable = true,
                        .crashes = true,
                        .partitions = true,
                        .shared_keys = true});
}

LAB_TEST(Kv3A, Swarm, 5, "Operations under changing faults") { RunKvSwarm(world, 0); }

LAB_TEST(Kv3A, Windows, 3, "A message arrives while a lock is released") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  SweepKey(cluster, cluster.servers(), 16);
  cluster.RestartAndReadOnSomeSeeds();
}

LAB_TEST(Kv3A, Crossings, 2, "Badly timed messages, and duplicates of old ones") {
  KvCluster cluster(world, {.servers = 1, .clients = 2});
  CrossOnKey(cluster, cluster.servers(), /*text_size=*/0, /*plays=*/8);
}

LAB_TEST(Kv3A, LostProposal, 2, "A leader loses a write's entry and is re-elected") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  for (const int client : {0, 1}) cluster.Append(client, "k", cluster.NewText());
  std::shared_ptr<const KvClients::Pending> append;
  const auto propose = [&](int leader) {
    cluster.ConnectClient(1, {leader});
    append = cluster.Begin(1, OperationKind::kAppend, "k", cluster.NewText());
    SleepMillis(200);
    cluster.ConnectClient(1, {});  // no other leader may do the write
  };
  LoseProposal(cluster.servers(), propose, [&cluster](const std::vector<int>& majority) {
    cluster.ConnectClient(0, majority);
    cluster.Append(0, "k", cluster.NewText());
  });
  cluster.ConnectClientToAll(1);
  cluster.AwaitDone(*append, kvraft_rules::kProgress,
                    "the server that lost its entry can reach a majority again");
  cluster.Get(0, "k");
}

LAB_TEST(Kv3A, LeadsAgain, 2, "A leader is re-elected after its entries are overwritten") {
  KvCluster cluster(world, {.servers = 3, .clients = 3});
  OverwriteRequestsOnKey(cluster, cluster.servers());
}

}  // namespace
}  // namespace tests
