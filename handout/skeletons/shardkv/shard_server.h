// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of a replica group, which serves some of the shards.
// LAB_GUIDE begin
//
// shard_state.h holds the state that all servers of the group agree on. This class does the work of
// the leader. It asks the controller for the next configuration, fetches shards from their old
// owners, and tells the old owners when to delete them. All three tasks only propose commands. So a
// new leader continues from the same state, and a command that is proposed twice has no effect the
// second time.
// LAB_GUIDE end

#ifndef RAFTLAB_SHARDKV_SHARD_SERVER_H_
#define RAFTLAB_SHARDKV_SHARD_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/ctrl_clerk.h"
#include "shardkv/shard_messages.h"
#include "shardkv/shard_state.h"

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

 private:
  // Your fields here (4B).
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_SERVER_H_
