// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/control_requests.h"

#include <array>

#include "absl/strings/str_format.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using shardkv::ControlKind;

constexpr std::array kKindsOfControl = {ControlKind::kQuery, ControlKind::kMove, ControlKind::kJoin,
                                        ControlKind::kLeave};
// These two groups never leave, so a Move to them is always defined.
constexpr Gid kTargetOfMoves = 501;
constexpr Gid kTargetOfUndo = 502;

shardkv::Groups GroupWithId(Gid gid) { return {{gid, {static_cast<int>(gid)}}}; }

}  // namespace

ControlRequests::ControlRequests(ShardCluster& cluster)
    : cluster_(cluster), changes_(cluster.Query(-1, kObserver).number), last_gid_(kTargetOfUndo) {
  JoinNow(kTargetOfMoves);
  JoinNow(kTargetOfUndo);
}

int ControlRequests::kinds() const { return std::ssize(kKindsOfControl); }

sim::NodeId ControlRequests::NodeOf(int client) const {
  return cluster_.controller().size() + client;
}

void ControlRequests::JoinNow(Gid gid) {
  ++changes_;
  cluster_.JoinGids(GroupWithId(gid), kObserver);
}

void ControlRequests::Choose(int kind) {
  chosen_ = {.kind = kKindsOfControl.at(static_cast<size_t>(kind))};
  switch (chosen_.kind) {
    case ControlKind::kQuery:
      break;
    case ControlKind::kMove:
      chosen_.shard = moves_++ % ShardCluster::Options().shards;
      chosen_.gid = kTargetOfMoves;
      break;
    case ControlKind::kJoin:
      chosen_.groups = GroupWithId(++last_gid_);
      break;
    case ControlKind::kLeave:
      JoinNow(++last_gid_);
      chosen_.gids = {last_gid_};
      break;
  }
}

void ControlRequests::Begin(int client) {
  if (chosen_.kind != ControlKind::kQuery) ++changes_;
  busy_.insert(client);
  sim::Go("control", [this, client, args = chosen_] {
    cluster_.Control(client, args);
    busy_.erase(client);
  });
}

void ControlRequests::Await(int client, std::string_view because) {
  const sim::Rule& rule = shardkv_rules::kControlProgress;
  const absl::Time end = sim::Now() + rule.time();
  while (!HasReturned(client) && sim::Now() < end) SleepMillis(1);
  if (HasReturned(client)) return;
  cluster_.FailForLateControl(
      rule, absl::StrFormat("client %d's call did not return within %s, though %s", client,
                            rule.Shown(), because));
}

void ControlRequests::Undo() {
  if (chosen_.kind == ControlKind::kLeave) {
    JoinNow(last_gid_);
  } else if (chosen_.kind == ControlKind::kJoin) {
    ++changes_;
    cluster_.LeaveGids({last_gid_}, kObserver);
  } else {
    ++changes_;
    cluster_.Move(chosen_.shard, kTargetOfUndo, kObserver);
  }
  // The cluster compares the answer to each later Query with the newest configuration that it has seen.
  Check(kObserver);
}

void ControlRequests::Check(int client) {
  const Config newest = cluster_.Query(-1, client);
  if (newest.number == changes_) return;
  cluster_.Fail(shardkv_rules::kChangeOnce,
                absl::StrFormat("a Query returned configuration %d as the newest after %d changes "
                                "had returned: each must take effect exactly once",
                                newest.number, changes_),
                {.advice = SentenceOf(newest)});
}

}  // namespace tests
