// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the shard controller. Each operation takes effect exactly once, at one
// moment between call and return, as with the clerk of lab 3.

#ifndef RAFTLAB_SHARDKV_CTRL_CLERK_H_
#define RAFTLAB_SHARDKV_CTRL_CLERK_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "labrpc/labrpc.h"
#include "shardkv/config.h"
#include "shardkv/ctrl_messages.h"

namespace shardkv {

// Only one fiber at a time may use a clerk.
class CtrlClerk {
 public:
  // The controller's servers, in any order.
  explicit CtrlClerk(std::vector<labrpc::ClientEnd> servers);
  CtrlClerk(const CtrlClerk&) = delete;
  CtrlClerk& operator=(const CtrlClerk&) = delete;

  // Each method retries until it is done. All methods except Query() make a new configuration.

  // Adds groups and balances the shards: the shares of two groups differ by at most one shard.
  void Join(const Groups& groups);
  // Removes groups and gives their shards to the other groups.
  void Leave(const std::vector<Gid>& gids);
  // Gives one shard to a group, even if that upsets the balance. The next Join or Leave balances
  // the shards again.
  void Move(int64_t shard, Gid gid);
  // Returns the configuration `number`, or the newest one if `number` is -1 or too large.
  Config Query(int64_t number);

 private:
  // Calls one server after another until one of them has executed the operation.
  Config Call(CtrlArgs args);

  const std::vector<labrpc::ClientEnd> servers_;
  // Your fields here (4A).
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_CLERK_H_
