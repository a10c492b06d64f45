// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3A: situations that rarely arise by chance. Some tests decide the fate of every message
// between servers (directed.h). Messages between clerks and servers always arrive.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/prerequisite.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/key_requests.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/kvraft/kv_mix.h"
#include "tests/kvraft/kv_workload.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

using labrpc::Call;

// Delivers all messages between clerks and servers.
Director::Exception DeliverClerks(const KvCluster& cluster) {
  const int first_client = cluster.NodeOf(0);
  return [first_client](const Call& call) -> std::optional<Fate> {
    if (call.from >= first_client) return Fate::kDeliver;
    return std::nullopt;
  };
}

// A failed try may leave operations open, and a clerk can have only one at a time.
void RenewClerks(KvCluster& cluster) {
  for (int client = 0; client < cluster.clients(); ++client) {
    cluster.NewClerk(client);
    cluster.ConnectClientToAll(client);
  }
}

// Each schedule below needs a write that returns after a change of the leader.
void CheckServesWithoutLeader(KvCluster& cluster) {
  RenewClerks(cluster);
  cluster.Append(0, "k", cluster.NewText());
  cluster.servers().Partition({cluster.servers().AwaitOneLeader()});
  cluster.Append(0, "k", cluster.NewText());
}

[[maybe_unused]] const bool kNeedOneKvServer = RegisterPrerequisite({"Kv3"}, [] {
  return TryOneServer([](sim::World& world, int servers) {
    KvCluster cluster(world, {.servers = servers});
    EndOneServerTrial(cluster.servers(), [&](int /*leader*/) {
      cluster.Begin(0, OperationKind::kPut, "k", cluster.NewText());
    });
  });
});

LAB_TEST(Kv3A, SingleServer, 3, "A single-server cluster replies without delay") {
  constexpr int kAppends = 50;
  KvCluster cluster(world, {.servers = 1, .clients = 2});
  cluster.Get(0, "k");
  const absl::Time began = sim::Now();
  std::string wanted;
  for (int i = 0; i < kAppends; ++i) {
    wanted += cluster.NewText();
    cluster.Append(0, "k", wanted.substr(wanted.rfind('x')));
  }
  const absl::Duration each = (sim::Now() - began) / kAppends;
  const bool is_fast = cluster.raft_timer().AreSharesWithinBudgets(each, kAppends);
  cluster.CheckValue(1, "k", wanted);
  if (is_fast || cluster.servers().size() > 1) return cluster.RestartAndReadOnSomeSeeds();
  cluster.FailForSpeed(
      kvraft_rules::kSingleServer,
      absl::StrFormat(
          "an operation took %.1f ms on average on a single server, which can commit immediately",
          absl::ToDoubleMilliseconds(each)),
      {.advice = absl::StrFormat("Expected less than %s plus the delay allowed for Raft.",
                                 kvraft_rules::kSingleServer.Shown())});
}

// A copy of an old request arrives after newer requests of the same client were carried out.
LAB_TEST(Kv3A, LateDuplicates, 4, "A late duplicate of an older write") {
  KvCluster cluster(world, {.servers = 3, .clients = ChosenRequests::kClients});
  cluster.network().SetDuplication(1000);
  std::string wanted;
  for (int i = 0; i < 20; ++i) {
    const std::string text = cluster.NewText();
    cluster.Append(0, "k", text);
    wanted += text;
    SleepMillis(static_cast<int64_t>(cluster.chance().Choose(200, "pause")));
  }
  SleepMillis(1500);  // until the last copies have arrived
  cluster.CheckValue(1, "k", wanted);
  // After a Put, the value no longer shows which writes were executed before.
  for (int i = 0; i < 3; ++i) cluster.Append(0, "k", cluster.NewText());
  wanted = cluster.NewText();
  cluster.Put(1, "k", wanted);
  SleepMillis(1500);
  cluster.CheckValue(1, "k", wanted);
  cluster.network().SetDuplication(0);
  KeyRequests requests(cluster);
  OverlapSimilarRequests(cluster.servers(), requests);
  cluster.RestartAndReadOnSomeSeeds();
}

// The service must remember each client's last write, however many others write after it.
LAB_TEST(Kv3A, ManyClients, 3, "A late duplicate after writes by many other clients") {
  KvCluster cluster(world, {.servers = 3, .clients = kManyClients});
  RunManyClients(cluster, cluster.network());
  cluster.RestartAndReadOnSomeSeeds();
}

LAB_TEST(Kv3A, RepeatedAfterRestart, 2, "Old requests arrive after a restart") {
  RunRepeatedAfterRestart(world, 0);
}

LAB_TEST(Kv3A, AnyValues, 2, "Empty, repeated and binary values") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  RunAnyValues(cluster);
  const std::string text = cluster.NewText(kLongestText);
  cluster.Append(0, "long", text);
  cluster.CheckValue(1, "long", text);
  cluster.RestartAndReadOnSomeSeeds();
}

LAB_TEST(Kv3A, LongOutage, 2, "Half a minute without a majority") {
  KvCluster cluster(world, {.servers = 3, .clients = 3});
  const std::string before = cluster.NewText();
  cluster.Put(0, "k", before);
  cluster.servers().Crash(0);
  cluster.servers().Crash(1);
  const std::string text = cluster.NewText();
  const auto append = cluster.Begin(0, OperationKind::kAppend, "k", text);
  const auto get = cluster.Begin(1, OperationKind::kGet, "k");
  SleepMillis(30'000);
  for (const auto& operation : {append, get}) {
    if (!operation->done) continue;
    cluster.FailForReturn(
        *operation, "two of three servers were down",
        {.advice = "A clerk must retry until its operation succeeds, however long that takes."});
  }
  EndOutage(cluster.servers());
  cluster.AwaitDone(*append, kvraft_rules::kProgress, "all servers are up and connected");
  cluster.AwaitDone(*get, kvraft_rules::kProgress, "all servers are up and connected");
  cluster.CheckValue(2, "k", before + text);
  cluster.RestartAndReadOnSomeSeeds();
}

// No later operation follows that could help these to return.
LAB_TEST(Kv3A, LastOperationReturns, 3, "An operation returns even if no other follows it") {
  KvCluster cluster(world, {.servers = 3, .clients = 4});
  std::vector<std::shared_ptr<const KvCluster::Pending>> pending;
  for (int round = 0; round < 3; ++round) {
    pending.clear();
    for (int client = 0; client < 3; ++client) cluster.Get(client, "k");
    const int leader = cluster.servers().AwaitOneLeader();
    const int saves = 1 + static_cast<int>(cluster.chance().Choose(3, "crash-at"));
    cluster.servers().CrashAfter(leader, Cluster::CrashPoint::kSave, saves);
    for (int client = 0; client < 3; ++client) {
      pending.push_back(cluster.Begin(client, OperationKind::kAppend, "k", cluster.NewText()));
    }
    SleepMillis(20);
    cluster.servers().CancelCrash();
    cluster.servers().RestartAndConnect(leader);
    for (const auto& operation : pending) {
      cluster.AwaitDone(*operation, kvraft_rules::kProgressSoon,
                        "all servers are up and connected");
    }
    cluster.Get(3, "k");
  }
  cluster.RestartAndReadOnSomeSeeds();
}

// Section 8: a new leader does not know yet which of its entries are committed, but a read must see
// all of them.
LAB_TEST(Kv3A, ReadAfterLeaderChange, 5, "A new leader's first read") {
  KvCluster cluster(world, {.servers = 3, .clients = 2});
  Cluster& servers = cluster.servers();
  Director director(servers, "a new leader does not know that its last entry is committed");
  director.SetCheckup([&] { CheckServesWithoutLeader(cluster); });
  director.Retry([&] {
    RenewClerks(cluster);
    cluster.Append(0, "k", cluster.NewText());
    const int leader = servers.AwaitOneLeader();
    const int keeper = servers.After(leader);
    const int other = servers.After(leader, 2);
    SleepMillis(300);  // until all servers know the commit index
    const int64_t before = servers.last_committed();
    // The keeper gets the next entry, and never learns that it is committed.
    const auto clerks = DeliverClerks(cluster);
    director.Follow(leader, {keeper}, [=](const Call& call) -> std::optional<Fate> {
      if (call.from == leader && IsRequest(call, kAppendEntries) &&
          ReadAppendRequest(call).leader_commit > before) {
        return Fate::kLose;
      }
      return clerks(call);
    });
    const std::string last = cluster.NewText();
    const auto append = cluster.Begin(0, OperationKind::kAppend, "k", last);
    if (!director.TryAwait([&] { return append->done; }, absl::Seconds(3)))
      return director.TryAgain("a write returned while the leader could reach one follower");

    // Only the keeper can be elected, since the other log is shorter. The old leader is down, so no
    // server can tell the keeper what is committed.
    servers.Crash(leader);
    const auto get = cluster.Begin(1, OperationKind::kGet, "k");
    director.Elect(keeper, {other}, clerks);
    const bool done = director.TryAwait([&] { return get->done; }, absl::Seconds(10));
    servers.RestartAndConnect(leader);
    director.Heal();
    if (!done)
      cluster.AwaitDone(*get, kvraft_rules::kProgressSoon, "all servers are up and connected");
    if (get->value.ends_with(last)) return true;
    cluster.CheckHistory();
    return director.TryAgain("the read returned the last write");
  });
  cluster.RestartAndReadOnSomeSeeds();
}

// A deposed leader may learn that its old entry is committed. This does not prove that it still
// leads, so it must not answer a read that came after the entry, even if the entry is an equal read.
// Returns false if the situation has not come.
bool ReadBehindOldEntry(KvCluster& cluster, Director& director, OperationKind old_kind) {
  Cluster& servers = cluster.servers();
  RenewClerks(cluster);
  cluster.Put(1, "k", cluster.NewText());
  for (const int client : {0, 2}) cluster.Get(client, "k");  // these clerks may remember the leader
  const int old_leader = servers.AwaitOneLeader();
  const int leader = servers.After(old_leader);
  const int other = servers.After(old_leader, 2);
  cluster.ConnectClient(0, {old_leader});
  cluster.ConnectClient(1, {leader, other});
  cluster.ConnectClient(2, {old_leader});
  const auto clerks = DeliverClerks(cluster);
  // Both others get the old leader's entry, but their replies to it are held.
  director.Follow(old_leader, {leader, other}, [=](const Call& call) -> std::optional<Fate> {
    if (call.from == old_leader && IsReply(call, kAppendEntries)) return Fate::kHold;
    return clerks(call);
  });
  const bool is_read = old_kind == OperationKind::kGet;
  const auto old = cluster.Begin(0, old_kind, "k", is_read ? "" : cluster.NewText());
  const auto acknowledged = [&] {
    return director.FindHeld([&](const Call& call) {
      return call.to == leader && IsReply(call, kAppendEntries) &&
             !ReadAppendRequest(call).entries.empty() && ReadAppendReply(call).success;
    });
  };
  if (!director.TryAwait([&] { return acknowledged().has_value(); }, absl::Seconds(2))) {
    return director.TryAgain("a follower acknowledged the entry of a write");
  }
  const Call held = *acknowledged();
  // The others elect a new leader and go on.
  director.Elect(leader, {other}, clerks);
  const auto newer = cluster.Begin(1, OperationKind::kAppend, "k", cluster.NewText());
  if (!director.TryAwait([&] { return newer->done; }, absl::Seconds(3)))
    return director.TryAgain("a write returned at the new leader");
  // The old leader gets a read, and then the held reply that commits its old entry.
  SleepMillis(1);  // operations that meet in one moment count as concurrent
  const sim::Nanos began = servers.world().now();
  const auto get = cluster.Begin(2, OperationKind::kGet, "k");
  const auto is_of_get = [&](const Call& call) {
    return IsBetween(call, cluster.NodeOf(2), old_leader) && call.sent_at >= began;
  };
  // A clerk may try the other servers first.
  director.TryAwait([&] { return director.LastSent(is_of_get) != nullptr; }, absl::Seconds(1));
  SleepMillis(20);
  director.Deliver(held);
  SleepMillis(200);
  for (int client = 0; client < 3; ++client) cluster.ConnectClientToAll(client);
  director.Heal();
  cluster.AwaitDone(*old, kvraft_rules::kProgressSoon, "all servers are connected again");
  cluster.AwaitDone(*get, kvraft_rules::kProgressSoon, "all servers are connected again");
  cluster.CheckHistory();
  return true;
}

LAB_TEST(Kv3A, ReadBehindAnOldEntry, 3, "A deposed leader serves no stale read") {
  KvCluster cluster(world, {.servers = 3, .clients = 3});
  Director director(cluster.servers(),
                    "a deposed leader receives a read, and then commits an old entry");
  director.SetCheckup([&] { CheckServesWithoutLeader(cluster); });
  director.Retry([&] { return ReadBehindOldEntry(cluster, director, OperationKind::kAppend); });
  // A read need not have an entry, so this situation may never come.
  if (!ReadBehindOldEntry(cluster, director, OperationKind::kGet)) {
    director.Heal();
    RenewClerks(cluster);
  }
  cluster.RestartAndReadOnSomeSeeds();
}

// The Students' Guide calls this re-appearing indices: another leader's entry replaces an entry at
// the same index. The request that waits there must not take the new entry for its own.
LAB_TEST(Kv3A, IndexComesAgain, 4, "Another entry takes the index of a pending request") {
  KvCluster cluster(world, {.servers = 3, .clients = ChosenRequests::kClients});
  KeyRequests requests(cluster);
  ReplaceWaitingEntries(cluster.servers(), requests);
  cluster.RestartAndReadOnSomeSeeds();
}

}  // namespace
}  // namespace tests
