// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/balance.h"

#include <algorithm>

namespace shardkv {}  // namespace shardkv
