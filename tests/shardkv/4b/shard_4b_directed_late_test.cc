// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: late and repeated messages between groups. A message has no effect if it belongs to an
// earlier configuration change or to a completed move.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "tests/cluster/calls.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/lasting_faults.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/wire.h"
#include "tests/shardkv/group_mail.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

using labrpc::Call;

// A shard moves back and forth between two groups. Meanwhile copies of all earlier requests between
// the groups arrive again and again.
LAB_TEST(Shard4B, ComesBack, 2, "A shard returns to an earlier owner") {
  constexpr int kRounds = 8;
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = SomeLimit(world)});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  const Meanwhile copies([&] {
    SleepUpTo(cluster, 25);
    mail.DeliverCopies(25);
  });
  int group = OwnerOf(cluster, key);
  for (int round = 0; round < kRounds; ++round) {
    keys.Append(key);
    group = 1 - group;
    // While the groups cannot reach each other, neither of them has the shard.
    const bool is_slow = cluster.chance().Chance(1, 2, "slow-move");
    if (is_slow) cluster.SetLinks(0, 1, false);
    MoveKey(cluster, key, group);
    if (is_slow) SleepUpTo(cluster, 300);
    cluster.SetLinks(0, 1, true);
    keys.Check(key);
    keys.Append(key);
    SleepUpTo(cluster, 100);
    keys.Check(key);
  }
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// A shard goes from group 0 to group 1, back again, and then to group 2. The first move is slow, so
// group 2 is two configurations ahead. Meanwhile group 0 has only an old copy of the shard.
LAB_TEST(Shard4B, AheadOfTheOwner, 1, "A group is ahead of the shard's old owner") {
  ShardCluster cluster(world, {.clients = 2, .max_raft_state = SomeLimit(world)});
  cluster.Join({0, 1, 2});
  const std::string key = KeyOf(0);
  const std::string other_key = KeyOf(1);
  MoveKey(cluster, key, 0);
  MoveKey(cluster, other_key, 2);
  const std::string before = cluster.NewText();
  cluster.Put(kMain, key, before);
  cluster.Get(kMain, other_key);  // its move may need the links that are cut below
  SleepMillis(3000);

  // Group 1 and client 1 learn only of the first move.
  cluster.SetLinks(0, 1, false);
  MoveKey(cluster, key, 1);
  cluster.Get(1, other_key);
  SleepMillis(1000);
  cluster.SetControllerLinks(1, false);
  MoveKey(cluster, key, 0);
  MoveKey(cluster, key, 2);
  SleepMillis(2000);

  cluster.SetLinks(0, 1, true);
  SleepMillis(1000);
  const std::string text = cluster.NewText();
  const auto append = cluster.Begin(1, OperationKind::kAppend, key, text);
  SleepMillis(500);
  cluster.SetControllerLinks(1, true);
  cluster.AwaitDone(*append, kvraft_rules::kProgress, "all groups are connected again");
  SleepMillis(3000);
  cluster.CheckValue(kMain, key, before + text);
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// Moves the key's shard away from `owner`, and waits for a held call between the two groups. Returns
// false if the move has ended without such a call. Then no call can be late, and the test is over.
bool MoveUntilHeld(ShardCluster& cluster, GroupMail& mail, const std::string& key, int owner) {
  MoveKey(cluster, key, 1 - owner);
  const absl::Time end = sim::Now() + shardkv_rules::kMoveEnds.time();
  while (mail.held().empty() && sim::Now() < end) SleepMillis(10);
  if (!mail.held().empty()) return true;
  mail.StopHolding();
  cluster.CrashGroup(owner);
  cluster.AwaitDone(*cluster.Begin(kMain, OperationKind::kGet, key), kvraft_rules::kProgress,
                    "the test let its shard move for " + shardkv_rules::kMoveEnds.Shown());
  return false;
}

// The message of a move that is late in a round of Shard4B.LateAnswer.
enum class Late : uint8_t { kFirstRequest, kFirstReply, kReplyAfterArrival };

// Appends a new text to the key, by which the test can follow the key's shard.
std::string MarkShard(ShardCluster& cluster, Keys& keys, const std::string& key) {
  keys.Check(key);  // a clerk that asks the previous owner would leave the text in that group's log
  const std::string text = cluster.NewText();
  cluster.Append(kMain, key, text);
  keys.Appended(key, text);
  return text;
}

// Matches the messages of this kind in the next move of the shard with the text `mark`. A follower's reply
// usually only says "try another server", so it matches only if it carries the shard.
labrpc::Network::Filter FilterOf(ShardCluster& cluster, Late late, int new_owner,
                                 const std::string& mark) {
  if (late == Late::kFirstRequest) return [](const Call& call) { return IsRequest(call); };
  std::vector<sim::NodeId> leaders;
  for (const int group : {0, 1})
    leaders.push_back(cluster.group(group).NodeOf(cluster.AwaitLeaderOf(group)));
  return [=, &cluster](const Call& call) {
    if (!IsReply(call)) return false;
    const bool is_of_leader = call.to == leaders[0] || call.to == leaders[1];
    if (late == Late::kFirstReply) return is_of_leader || absl::StrContains(call.reply, mark);
    return is_of_leader && cluster.group(new_owner).IndexOf(mark) > 0;
  };
}

// Moves the key's shard away from `owner`, and holds the late messages in the calls of the first server that
// has one. Returns that server's node, or nothing if the test is over.
std::optional<int> HoldFirstCaller(ShardCluster& cluster, GroupMail& mail, Keys& keys,
                                   const std::string& key, int owner, Late late) {
  const auto is_of_kind = FilterOf(cluster, late, 1 - owner, MarkShard(cluster, keys, key));
  if (late == Late::kReplyAfterArrival) {
    mail.Hold(is_of_kind);
  } else {
    mail.Hold([](const Call& call) { return IsRequest(call); });
  }
  if (!MoveUntilHeld(cluster, mail, key, owner)) return std::nullopt;
  SleepMillis(300);  // so that the other group knows the move, too, and does not refuse
  const int caller = mail.held().front().from;
  const auto is_late = [=](const Call& call) { return call.from == caller && is_of_kind(call); };
  mail.Hold(is_late);
  for (const Call& call : mail.held()) {
    if (!is_late(call)) cluster.network().Release(call.id);
  }
  SleepMillis(100);
  return caller;
}

// The shard goes back to `owner`, and leaves again. That move stops at the step that the late reply would end.
void StopSameMoveAgain(ShardCluster& cluster, GroupMail& mail, Keys& keys, const std::string& key,
                       int owner, Late late) {
  MoveKey(cluster, key, owner);
  SleepMillis(1000);
  const std::string mark = MarkShard(cluster, keys, key);
  mail.Hold([=, &cluster](const Call& call) {
    if (late != Late::kReplyAfterArrival) return true;
    // An old owner that sends the shard awaits the arrival. A new owner that fetches it awaits the deletion.
    return absl::StrContains(call.args, mark) || cluster.group(1 - owner).IndexOf(mark) > 0;
  });
  MoveKey(cluster, key, 1 - owner);
}

// A leader calls the other group, is deposed while it waits, and leads again when the request or
// the reply arrives. Meanwhile another leader has finished the move, and clients have written. Before a
// late reply in the later rounds, the shard has also gone back, and is on the same way once more.
LAB_TEST(Shard4B, LateAnswer, 2, "A re-elected leader gets late messages") {
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = SomeLimit(world)});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  const int group = OwnerOf(cluster, key);
  constexpr sim::Nanos kLastRound = 60'000'000'000;  // slow servers play fewer rounds
  for (const auto& [kind, moves_again] : {std::pair(Late::kFirstRequest, false),
                                          {Late::kFirstReply, false},
                                          {Late::kFirstReply, true},
                                          {Late::kReplyAfterArrival, true}}) {
    if (world.now() > kLastRound) break;
    SleepMillis(500);
    const std::optional<int> first_caller = HoldFirstCaller(cluster, mail, keys, key, group, kind);
    if (!first_caller.has_value()) return cluster.CheckHistory();
    const int caller = *first_caller;
    const int old_group = cluster.GroupOf(caller);
    Cluster& servers = cluster.group(old_group);
    const int old_leader = caller - servers.NodeOf(0);
    servers.Partition({old_leader});
    cluster.SetOutsideLinks(old_group, old_leader, false);
    const absl::Time end = sim::Now() + absl::Seconds(10);
    while (cluster.LeaderOf(old_group) == old_leader && sim::Now() < end) SleepMillis(50);
    SleepMillis(1500);  // long enough for the move
    keys.Check(key);
    keys.Append(key);
    const std::vector<Call> late = mail.held();
    if (moves_again) StopSameMoveAgain(cluster, mail, keys, key, group, kind);
    servers.Partition({});
    cluster.SetOutsideLinks(old_group, old_leader, true);
    SleepMillis(400);
    TryToElect(servers, old_leader);

    const std::string text = cluster.NewText();
    const auto append = cluster.Begin(kMain, OperationKind::kAppend, key, text);
    SleepMillis(300);
    mail.StopHolding();
    for (const Call& call : late) cluster.network().Release(call.id);
    SleepMillis(100);
    // A held request of the present move could repair the harm that a late confirmation has done.
    if (kind == Late::kReplyAfterArrival) mail.Lose();
    mail.Deliver();
    cluster.AwaitDone(*append, kvraft_rules::kProgress, "all servers are up and connected");
    keys.Appended(key, text);
    SleepMillis(300);
    keys.Check();
    MoveKey(cluster, key, group);
    keys.CheckAndAppend();
  }
  SleepMillis(500);  // until the shard has left again, so that a group that is stuck shows
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// A group that sends requests during a change loses power. Its requests arrive several changes
// later. Clients are idle all the time.
LAB_TEST(Shard4B, LateQuestions, 1, "Requests arrive several changes late") {
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = SomeLimit(world)});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  const std::string key = KeyOf(0);
  const int owner = OwnerOf(cluster, key);
  SleepMillis(500);
  mail.Hold([](const Call&) { return true; });
  if (!MoveUntilHeld(cluster, mail, key, owner)) return cluster.CheckHistory();
  const int asking = cluster.GroupOf(mail.held().front().from);
  SleepUpTo(cluster, 300);
  cluster.CrashGroup(asking);
  mail.StopHolding();
  cluster.RestartGroup(asking);

  for (int round = 0; round < 4; ++round) {
    SleepMillis(1000);
    MoveKey(cluster, key, round % 2 == 0 ? owner : 1 - owner);
    SleepUpTo(cluster, 500);
    mail.Deliver(50);
  }
  mail.Deliver();
  SleepMillis(300);
  keys.CheckAndAppend();
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

// Half of the messages between the groups are late by different times, while shards move. They
// arrive in any order, and some of them after the next change.
LAB_TEST(Shard4B, LateAnyway, 1, "Messages between groups are reordered") {
  ShardCluster cluster(world, {.groups = 2, .max_raft_state = SomeLimit(world)});
  GroupMail mail(cluster);
  cluster.Join({0, 1});
  Keys keys(cluster, kKeys);
  mail.Hold([&](const Call&) { return cluster.chance().Chance(1, 2, "late"); });
  auto late = std::make_unique<Meanwhile>([&] {
    SleepUpTo(cluster, 400);
    mail.Deliver(25);
    mail.DeliverCopies(10);
  });
  for (int round = 0; round < 6; ++round) {
    const std::string key = KeyOf(static_cast<int>(cluster.chance().Choose(3, "which")));
    MoveKey(cluster, key, 1 - OwnerOf(cluster, key));
    SleepUpTo(cluster, 1000);
    if (cluster.chance().Chance(1, 3, "crash")) {
      Cluster& servers = cluster.group(static_cast<int>(cluster.chance().Choose(2, "group")));
      servers.RestartAndConnect(static_cast<int>(cluster.chance().Choose(3, "server")));
    }
  }
  mail.StopHolding();
  SleepMillis(1000);
  late.reset();
  mail.Deliver();
  keys.CheckAndAppend();
  keys.Check();
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

}  // namespace
}  // namespace tests
