// Part of Raftlab, under the MIT License (see LICENSE).
//
// Transactions in the state machine of a group.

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

namespace shardkv {

// Your code here (4C). Votes, locks and decisions must survive their leader, so they belong here.

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_STATE_H_
