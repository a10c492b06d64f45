// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks and servers of the shard controller. You may change all of them: the
// tests read only the results that the clerk returns.

#ifndef RAFTLAB_SHARDKV_CTRL_MESSAGES_H_
#define RAFTLAB_SHARDKV_CTRL_MESSAGES_H_

#include <cstdint>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"

namespace shardkv {

enum class CtrlOperation : uint8_t {
  kJoin,   // adds `groups`
  kLeave,  // removes the groups `gids`
  kMove,   // gives `shard` to `gid`
  kQuery,  // returns the configuration `number`, or the newest one: see CtrlClerk::Query()
};

struct CtrlArgs {
  CtrlOperation operation = CtrlOperation::kQuery;
  Groups groups;
  std::vector<Gid> gids;
  int64_t shard = 0;
  Gid gid = kNobody;
  int64_t number = -1;
};
BOOST_DESCRIBE_STRUCT(CtrlArgs, (), (operation, groups, gids, shard, gid, number))

struct CtrlReply {
  bool done = false;  // if false, try another server
  Config config;      // the result of kQuery
};
BOOST_DESCRIBE_STRUCT(CtrlReply, (), (done, config))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_MESSAGES_H_
