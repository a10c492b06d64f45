// Part of Raftlab, under the MIT License (see LICENSE).
//
// The division of the shards.

#ifndef RAFTLAB_SHARDKV_BALANCE_H_
#define RAFTLAB_SHARDKV_BALANCE_H_

#include "shardkv/config.h"

namespace shardkv {

// Levels the groups, one shard at a time.
void Level(Config& config);

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_BALANCE_H_
