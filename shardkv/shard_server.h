// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] A server of a replica group, which serves some of the shards.
//
// shard_state.h holds the state that all servers of the group agree on. This class does the work of
// the leader. It asks the controller for the next configuration, fetches shards from their old
// owners, and tells the old owners when to delete them. All three tasks only propose commands. So a
// new leader continues from the same state, and a command that is proposed twice has no effect the
// second time.

#ifndef RAFTLAB_SHARDKV_SHARD_SERVER_H_
#define RAFTLAB_SHARDKV_SHARD_SERVER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>  // [4C]
#include <vector>

#include "absl/base/thread_annotations.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/ctrl_clerk.h"
#include "shardkv/replica.h"
#include "shardkv/shard_messages.h"
#include "shardkv/shard_state.h"
#include "shardkv/transaction_server.h"

namespace shardkv {

class ShardServer {
 public:
  // Creates a server of the group `gid` above its Raft. `controllers` are the controller's servers.
  // Compacts Raft's log when the state that Raft saves reaches `max_raft_state` bytes; 0 means
  // never. The constructor must return at once. All pointers outlive the server.
  ShardServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
              int64_t max_raft_state, Gid gid, size_t shards,
              std::vector<labrpc::ClientEnd> controllers);
  ShardServer(const ShardServer&) = delete;
  ShardServer& operator=(const ShardServer&) = delete;

  // The RPC for clerks.
  KeyReply Do(const KeyArgs& args);

  // The RPCs for the new owner of a shard.
  PullReply Pull(const MoveArgs& args);
  DropReply Drop(const MoveArgs& args);

 private:
  // Two fibers that look for work at regular intervals. Only a leader has work. They never return.
  void FollowConfigs();
  void MoveShards();

  // Takes the next step for a moving shard: fetches it, or has it deleted at the old owner.
  void MoveOne(int64_t shard);
  void Fetch(const MoveArgs& move, const std::vector<int>& source);
  void HaveDeleted(const MoveArgs& move, const std::vector<int>& source);
  // Gives the command to the log, and waits. True if it has been executed.
  bool Propose(const ShardCommand& command);

  raft::Raft* const raft_;
  CtrlClerk controller_;
  ShardState state_ ABSL_GUARDED_BY(replica_.mu);
  Replica replica_;
  std::vector<std::atomic<bool>> moving_;            // by shard: true while a fiber moves it
  std::unique_ptr<TransactionServer> transactions_;  // [4C]
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_SERVER_H_
