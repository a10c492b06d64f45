// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state machine of a replica group.

#ifndef RAFTLAB_SHARDKV_SHARD_STATE_H_
#define RAFTLAB_SHARDKV_SHARD_STATE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"
#include "shardkv/shard_messages.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

// Your code here (4B). The state has the configuration, the group's shards, and the phase of each
// shard between two configurations. It changes only by commands from the log.

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_STATE_H_
