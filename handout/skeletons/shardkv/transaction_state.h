// Part of Raftlab, under the MIT License (see LICENSE).
//
// 4C: what a group's state machine knows about transactions.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_STATE_H_
#define RAFTLAB_SHARDKV_TRANSACTION_STATE_H_

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/transaction.h"

namespace shardkv {}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_STATE_H_
