// Part of Raftlab, under the MIT License (see LICENSE).
//
// 4C: a server's part in transactions.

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
#include "shardkv/replica.h"
#include "shardkv/shard_state.h"
#include "shardkv/transaction.h"
#include "shardkv/transaction_state.h"

namespace shardkv {}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
