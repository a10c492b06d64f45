// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/replica.h"

#include <utility>

#include "sim/sim.h"

namespace shardkv {}  // namespace shardkv
