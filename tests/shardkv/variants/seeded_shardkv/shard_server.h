// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of a group: it answers requests, with or without an entry.

#ifndef RAFTLAB_SHARDKV_SHARD_SERVER_H_
#define RAFTLAB_SHARDKV_SHARD_SERVER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shardkv/errands.h"
#include "shardkv/replica.h"
#include "shardkv/router.h"
#include "shardkv/shard_state.h"

namespace shardkv {

class ShardServer {
 public:
  ShardServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
              int64_t max_raft_state, Gid gid, size_t shards,
              const std::vector<labrpc::ClientEnd>& controllers);

 private:
  Response Handle(const Request& request);
  std::optional<Response> AnswerAtOnce(const Request& request);
  Response Submit(const Request& request);
  // Returns true if the request has waited for a locked key, and the key is free.
  bool AwaitKeys(const Request& request, const Response& response, absl::Time deadline);
  std::string Execute(std::string_view entry);

  GroupState state_;
  Replica replica_;
  Router router_;
  Errands errands_;
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_SERVER_H_
