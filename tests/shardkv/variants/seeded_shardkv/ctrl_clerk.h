// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the controller. Several fibers may call Query() at once.

#ifndef RAFTLAB_SHARDKV_CTRL_CLERK_H_
#define RAFTLAB_SHARDKV_CTRL_CLERK_H_

#include <cstdint>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "shardkv/caller.h"
#include "shardkv/ctrl_messages.h"

namespace shardkv {

class CtrlClerk {
 public:
  explicit CtrlClerk(const std::vector<labrpc::ClientEnd>& servers);

  void Join(const Groups& groups) { Make("Join", {.joining = groups}); }
  void Leave(const std::vector<Gid>& gids) { Make("Leave", {.leaving = gids}); }
  void Move(int64_t shard, Gid gid) { Make("Move", {.move = {{shard, gid}}}); }
  Config Query(int64_t number) { return Ask("Query", {.number = number}); }

 private:
  void Make(const std::string& name, const Change& change);
  Config Ask(const std::string& name, const Wish& wish);

  Servers servers_;
  Caller caller_;
  const uint64_t id_ = sim::Random()();
  int64_t serial_ = 0;
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_CLERK_H_
