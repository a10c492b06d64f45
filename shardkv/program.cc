// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/program.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "raft/replicated.h"
#include "shardkv/ctrl_clerk.h"
#include "shardkv/ctrl_server.h"
#include "shardkv/program_calls.h"
#include "shardkv/shard_clerk.h"   // [4B]
#include "shardkv/shard_server.h"  // [4B]
#include "sim/check.h"
#include "sim/show_variables.h"

namespace shardkv {
namespace {

// All of these objects live until their machine loses power, so they are never deleted.

int IndexIn(const std::vector<int>& peers, int node) {
  return static_cast<int>(std::ranges::find(peers, node) - peers.begin());
}

struct Replicated : raft::Replicated {
  Replicated(const sim::BootImage& image, const ProgramConfig& config)
      : raft::Replicated(image, labrpc::EndsOf(config.peers), IndexIn(config.peers, image.node),
                         config.slowest_save_micros) {}
};

struct Controller {
  Controller(const sim::BootImage& image, const ProgramConfig& config)
      : replicated(image, config),
        server(&replicated.raft, &replicated.persister, &replicated.apply_channel,
               static_cast<size_t>(config.shards)) {
    sim::ShowVariables(&server, "server");
  }
  Replicated replicated;
  CtrlServer server;
};

struct GroupServer {
  GroupServer(const sim::BootImage& image, const ProgramConfig& config)
      : replicated(image, config) {
    // [4B] The service above the group's Raft.
    server.emplace(&replicated.raft, &replicated.persister, &replicated.apply_channel,
                   config.max_raft_state, config.gid, static_cast<size_t>(config.shards),
                   labrpc::EndsOf(config.controllers));

    sim::ShowVariables(&*server, "server");  // [4B]
  }
  Replicated replicated;
  std::optional<ShardServer> server;  // [4B]
};

class CtrlClient {
 public:
  explicit CtrlClient(const ProgramConfig& config) : clerk_(labrpc::EndsOf(config.controllers)) {
    sim::ShowVariables(&clerk_, "clerk");
    program_internal::ServeControl([this](const ControlArgs& args) { return Control(args); });
  }

 private:
  ControlReply Control(const ControlArgs& args) {
    switch (args.kind) {
      case ControlKind::kJoin:
        clerk_.Join(args.groups);
        break;
      case ControlKind::kLeave:
        clerk_.Leave(args.gids);
        break;
      case ControlKind::kMove:
        clerk_.Move(args.shard, args.gid);
        break;
      case ControlKind::kQuery:
        return {.config = clerk_.Query(args.number)};
    }
    return {};
  }

  CtrlClerk clerk_;
};

// [4C] A clerk from before stage 4C has no transactions.
template <class Clerk>
Outcome Transact(Clerk& clerk, const TransactionArgs& args) {
  if constexpr (requires { clerk.Transact(args.steps); }) return clerk.Transact(args.steps);
  return {};
}

class ShardClient {
 public:
  explicit ShardClient(const ProgramConfig& config) {
    clerk_.emplace(labrpc::EndsOf(config.controllers));  // [4B]
    sim::ShowVariables(&*clerk_, "clerk");               // [4B]
    program_internal::ServeOperate(
        [this](const kvraft::OperateArgs& args) { return Operate(args); });
    program_internal::ServeTransact(  // [4C]
        [this](const TransactionArgs& args) { return Transact(*clerk_, args); });
  }

 private:
  kvraft::OperateReply Operate(const kvraft::OperateArgs& args) {
    switch (args.kind) {  // [4B]
      case kvraft::OperationKind::kGet:
        return {.value = clerk_->Get(args.key)};
      case kvraft::OperationKind::kPut:
        clerk_->Put(args.key, args.value);
        break;
      case kvraft::OperationKind::kAppend:
        clerk_->Append(args.key, args.value);
        break;
    }
    return {};
  }

  std::optional<ShardClerk> clerk_;  // [4B]
};

}  // namespace

void RunProgram(const sim::BootImage& image) {
  const ProgramConfig config = program_internal::ConfigOf(image);
  switch (config.role) {
    case Role::kController:
      new Controller(image, config);
      break;
    case Role::kGroup:
      new GroupServer(image, config);
      break;
    case Role::kCtrlClerk:
      new CtrlClient(config);
      break;
    case Role::kShardClerk:
      new ShardClient(config);
      break;
  }
}

}  // namespace shardkv

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  shardkv::RunProgram(image);
}
