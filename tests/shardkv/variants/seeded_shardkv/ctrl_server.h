// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of the controller.

#ifndef RAFTLAB_SHARDKV_CTRL_SERVER_H_
#define RAFTLAB_SHARDKV_CTRL_SERVER_H_

#include <cstdint>
#include <map>
#include <vector>

#include "shardkv/ctrl_messages.h"
#include "shardkv/replica.h"

namespace shardkv {

class CtrlServer {
 public:
  CtrlServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
             size_t shards);

 private:
  WishReply Handle(const Wish& wish);
  Config Execute(const Wish& wish);
  Config Find(int64_t number) const;

  std::vector<Config> configs_;  // all, or only the first one
  std::vector<Change> changes_;
  Config newest_;
  std::map<uint64_t, int64_t> serials_;
  Replica replica_;
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_SERVER_H_
