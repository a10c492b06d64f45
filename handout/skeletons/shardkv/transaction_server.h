// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server's part in transactions.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
#define RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labrpc/labrpc.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/transaction.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

// Your code here (4C). A leader coordinates the transactions whose first key belongs to its group,
// and it votes in others.

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
