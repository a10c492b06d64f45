// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/transaction_server.h"

#include <memory>
#include <utility>

#include "labgob/labgob.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {

// Your code here (4C).

}  // namespace shardkv
