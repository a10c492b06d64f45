// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the sharded key/value service. A clerk asks the controller which group has
// a key, and retries until it gets a reply. Each operation takes effect exactly once, at one moment
// between call and return, even if the shard moves meanwhile.

#ifndef RAFTLAB_SHARDKV_SHARD_CLERK_H_
#define RAFTLAB_SHARDKV_SHARD_CLERK_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "shardkv/config.h"
#include "shardkv/ctrl_clerk.h"
#include "shardkv/shard_messages.h"
#include "shardkv/transaction.h"  // [4C]

namespace shardkv {

// Only one fiber at a time may use a clerk.
class ShardClerk {
 public:
  // The controller's servers, in any order.
  explicit ShardClerk(std::vector<labrpc::ClientEnd> controllers);
  ShardClerk(const ShardClerk&) = delete;
  ShardClerk& operator=(const ShardClerk&) = delete;

  // Each method retries until the operation is done, however long that takes. Keys and values may
  // contain any byte, and a value may be empty.
  std::string Get(const std::string& key);
  void Put(const std::string& key, const std::string& value);
  void Append(const std::string& key, const std::string& value);

  // [4C] Executes all steps at one moment, and returns when the outcome is certain. If a check does
  // not hold, no step has an effect.
  Outcome Transact(const std::vector<Step>& steps);

 private:
  // Asks the owner of the key until it has executed the operation.
  std::string Call(KeyArgs args);

  CtrlClerk controller_;
  // Your fields here (4B).
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_CLERK_H_
