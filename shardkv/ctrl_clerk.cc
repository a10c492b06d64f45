// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_clerk.h"

#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace shardkv {

namespace {

// The pause after a round in which no server was the leader.
constexpr absl::Duration kElectionPause = absl::Milliseconds(50);

}  // namespace

CtrlClerk::CtrlClerk(std::vector<labrpc::ClientEnd> servers)
    : servers_(std::move(servers)),
      client_id_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {}

void CtrlClerk::Join(const Groups& groups) {
  Call({.operation = CtrlOperation::kJoin, .groups = groups});
}

void CtrlClerk::Leave(const std::vector<Gid>& gids) {
  Call({.operation = CtrlOperation::kLeave, .gids = gids});
}

void CtrlClerk::Move(int64_t shard, Gid gid) {
  Call({.operation = CtrlOperation::kMove, .shard = shard, .gid = gid});
}

Config CtrlClerk::Query(int64_t number) {
  return Call({.operation = CtrlOperation::kQuery, .number = number});
}

Config CtrlClerk::Call(CtrlArgs args) {
  // All retries of a change have the same numbers. A Query needs none: it may be executed twice.
  if (args.operation != CtrlOperation::kQuery) {
    args.client_id = client_id_;
    args.sequence = ++last_sequence_;
  }
  for (size_t tries = 1;; ++tries) {
    std::optional<CtrlReply> reply = servers_[leader_].Call<CtrlReply>("CtrlServer.Do", args);
    if (reply.has_value() && reply->done) return std::move(reply->config);
    leader_ = (leader_ + 1) % servers_.size();
    if (tries % servers_.size() == 0) sim::SleepFor(kElectionPause);
  }
}

}  // namespace shardkv
