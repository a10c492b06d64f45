// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] The messages between clerks, servers and groups of the sharded key/value service. You may
// change all of them: the tests read only the results that the clerk returns.

#ifndef RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
#define RAFTLAB_SHARDKV_SHARD_MESSAGES_H_

#include <cstdint>
#include <map>
#include <string>

#include <boost/describe.hpp>

#include "shardkv/transaction_state.h"  // [4D]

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
  // The identity of a write, which stays the same in every retry and for every group.
  int64_t client_id = 0;
  int64_t sequence = 0;
};
BOOST_DESCRIBE_STRUCT(KeyArgs, (), (operation, key, value, client_id, sequence))

struct KeyReply {
  ShardError error = ShardError::kWrongLeader;
  std::string value;  // the result of kGet
};
BOOST_DESCRIBE_STRUCT(KeyReply, (), (error, value))

// The keys of a shard, and the tables that detect duplicates. All of it moves together.
struct ShardData {
  std::map<std::string, std::string> values;
  std::map<int64_t, int64_t> last_sequence;  // by client: its last write to this shard
  std::map<int64_t, Record> transactions;    // [4D] by client; only while the shard moves
};
BOOST_DESCRIBE_STRUCT(ShardData, (), (values, last_sequence, transactions))

// The identity of a move: `shard` moves with the change to the configuration `number`.
struct MoveArgs {
  int64_t number = 0;
  int64_t shard = 0;
};
BOOST_DESCRIBE_STRUCT(MoveArgs, (), (number, shard))

// "ShardServer.Pull": the new owner asks the old owner for the data of the shard.
struct PullReply {
  bool ready = false;
  ShardData data;
};
BOOST_DESCRIBE_STRUCT(PullReply, (), (ready, data))

// "ShardServer.Drop": the new owner has the shard in its log, and the old owner can delete it.
struct DropReply {
  bool done = false;
};
BOOST_DESCRIBE_STRUCT(DropReply, (), (done))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
