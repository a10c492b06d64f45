// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {

ShardServer::ShardServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state, Gid gid,
                         size_t shards, std::vector<labrpc::ClientEnd> controllers) {
  // Your code here (4B). Start the fibers of the leader, and serve your RPCs between groups, too.
  labrpc::Service service("ShardServer");
  service.Handle("Do", this, &ShardServer::Do);
  labrpc::Serve(service);
}

KeyReply ShardServer::Do(const KeyArgs& args) {
  // Your code here (4B). The group may lose the shard before the command is executed.
  return {};
}

}  // namespace shardkv
