// Part of Raftlab, under the MIT License (see LICENSE).
//
// The assignment of shards to groups.

#ifndef RAFTLAB_SHARDKV_BALANCE_H_
#define RAFTLAB_SHARDKV_BALANCE_H_

#include "shardkv/config.h"

namespace shardkv {

// Spreads the shards evenly: the shares of two groups differ by at most one shard. Moves as few
// shards as possible. Without groups, every shard belongs to nobody. The result depends only on the
// configuration, so all servers compute the same one.
void Balance(Config* config);

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_BALANCE_H_
