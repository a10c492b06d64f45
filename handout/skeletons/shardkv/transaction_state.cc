// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/transaction_state.h"

#include <algorithm>
#include <utility>

namespace shardkv {

// Your code here (4C).

}  // namespace shardkv
