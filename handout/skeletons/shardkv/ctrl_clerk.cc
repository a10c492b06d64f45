// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_clerk.h"

#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace shardkv {

CtrlClerk::CtrlClerk(std::vector<labrpc::ClientEnd> servers) : servers_(std::move(servers)) {
  // Use servers_ here: the parameter `servers` is empty after the move.
  // Your code here (4A). Draw unique numbers with sim::Random.
}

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
  // Your code here (4A). A call looks like this:
  //   std::optional<CtrlReply> reply = servers_[i].Call<CtrlReply>("CtrlServer.Do", args);
  return {};
}

}  // namespace shardkv
