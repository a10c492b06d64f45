// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state machine of a replica group.
// LAB_GUIDE begin
// It has the group's shards, and the phase of each shard between two configurations.
// LAB_GUIDE end

#ifndef RAFTLAB_SHARDKV_SHARD_STATE_H_
#define RAFTLAB_SHARDKV_SHARD_STATE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"
#include "shardkv/replica.h"
#include "shardkv/shard_messages.h"
#include "shardkv/transaction_state.h"

namespace shardkv {}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_STATE_H_
