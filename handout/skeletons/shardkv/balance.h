// Part of Raftlab, under the MIT License (see LICENSE).
//
// The assignment of shards to groups.

#ifndef RAFTLAB_SHARDKV_BALANCE_H_
#define RAFTLAB_SHARDKV_BALANCE_H_

#include "shardkv/config.h"

namespace shardkv {}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_BALANCE_H_
