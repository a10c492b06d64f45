// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/replica.h"

#include <utility>

#include "sim/sim.h"

namespace shardkv {

// Your code here (4A).

}  // namespace shardkv
