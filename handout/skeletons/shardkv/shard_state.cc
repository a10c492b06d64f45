// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_state.h"

#include <algorithm>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace shardkv {

// Your code here (4B).

}  // namespace shardkv
