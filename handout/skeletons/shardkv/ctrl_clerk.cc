// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_clerk.h"

#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace shardkv {

CtrlClerk::CtrlClerk(std::vector<labrpc::ClientEnd> servers) : servers_(std::move(servers)) {
  // Your code here (4A).
}

void CtrlClerk::Join(const Groups& groups) {
  CtrlArgs args;
  args.operation = CtrlOperation::kJoin;
  args.groups = groups;
  Call(std::move(args));
}

void CtrlClerk::Leave(const std::vector<Gid>& gids) {
  CtrlArgs args;
  args.operation = CtrlOperation::kLeave;
  args.gids = gids;
  Call(std::move(args));
}

void CtrlClerk::Move(int64_t shard, Gid gid) {
  CtrlArgs args;
  args.operation = CtrlOperation::kMove;
  args.shard = shard;
  args.gid = gid;
  Call(std::move(args));
}

Config CtrlClerk::Query(int64_t number) {
  CtrlArgs args;
  args.operation = CtrlOperation::kQuery;
  args.number = number;
  return Call(std::move(args));
}

Config CtrlClerk::Call(CtrlArgs args) {
  // Your code here (4A). A call looks like this:
  //   std::optional<CtrlReply> reply = servers_[i].Call<CtrlReply>("CtrlServer.Do", args);
  return {};
}

}  // namespace shardkv
