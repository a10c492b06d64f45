// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks, servers and groups of the sharded key/value service. You may change
// all of them: the tests read only the results that the clerk returns.

#ifndef RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
#define RAFTLAB_SHARDKV_SHARD_MESSAGES_H_

#include <cstdint>
#include <map>
#include <string>

#include <boost/describe.hpp>

#include "shardkv/transaction_state.h"

namespace shardkv {

enum class ShardError : uint8_t {
  kOk,
  kWrongLeader,  // try another server of the group
  kWrongGroup,   // this group does not serve the key's shard, or not yet
  kLocked,       // [4C] a transaction has the key; try again soon
};

enum class KeyOperation : uint8_t { kGet, kPut, kAppend };

struct KeyArgs {
  KeyOperation operation = KeyOperation::kGet;
  std::string key;
  std::string value;  // for kPut and kAppend
};
BOOST_DESCRIBE_STRUCT(KeyArgs, (), (operation, key, value))

struct KeyReply {
  ShardError error = ShardError::kWrongLeader;
  std::string value;  // the result of kGet
};
BOOST_DESCRIBE_STRUCT(KeyReply, (), (error, value))

// Your code here (4B). Add the messages with which groups move a shard.

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
