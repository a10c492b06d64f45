// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {

ShardServer::ShardServer(raft::Raft*, raft::Persister*, raft::ApplyChannel*, int64_t, Gid, size_t,
                         std::vector<labrpc::ClientEnd>) {
  // Your code here (4B).
  labrpc::Service service("ShardServer");
  service.Handle("Do", this, &ShardServer::Do);
  labrpc::Serve(service);
}

KeyReply ShardServer::Do(const KeyArgs& args) {
  // Your code here (4B).
  return {};
}

}  // namespace shardkv
