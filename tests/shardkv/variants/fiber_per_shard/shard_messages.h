// Part of Raftlab, under the MIT License (see LICENSE).
//
// Messages from clerks to servers, and between the servers of different groups.

#ifndef RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
#define RAFTLAB_SHARDKV_SHARD_MESSAGES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "shardkv/replica.h"

namespace shardkv {

// --- Clerks. ---

enum class Action : uint8_t { kGet, kPut, kAppend };

struct DoArgs {
  Caller caller = {};
  Action action = Action::kGet;
  std::string key = {};
  std::string value = {};  // of kPut and kAppend
};
BOOST_DESCRIBE_STRUCT(DoArgs, (), (caller, action, key, value))

enum class Verdict : uint8_t { kUnknown, kElsewhere, kDone };

struct DoReply {
  Verdict outcome = Verdict::kUnknown;
  std::string value = {};  // of kGet
};
BOOST_DESCRIBE_STRUCT(DoReply, (), (outcome, value))

// --- Groups. ---

// A shard changes its owner in configuration `number`.
struct Handover {
  int64_t shard = 0;
  int64_t number = 0;
};
BOOST_DESCRIBE_STRUCT(Handover, (), (shard, number))

struct Belongings {
  std::map<std::string, std::string> values;
  std::map<uint64_t, int64_t> last_write;  // by caller: the serial number
};
BOOST_DESCRIBE_STRUCT(Belongings, (), (values, last_write))

// "ShardServer.Fetch", sent to the old owner.
struct FetchReply {
  std::optional<Belongings> belongings = {};  // none: not given away yet, or already deleted
};
BOOST_DESCRIBE_STRUCT(FetchReply, (), (belongings))

// "ShardServer.HasArrived", sent to the new owner.
struct ArrivedReply {
  bool yes = false;  // true is final; false may become true
};
BOOST_DESCRIBE_STRUCT(ArrivedReply, (), (yes))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
