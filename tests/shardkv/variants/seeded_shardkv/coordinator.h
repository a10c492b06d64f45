// Part of Raftlab, under the MIT License (see LICENSE).
//
// Two-phase commit for one attempt. It runs in a clerk, or in the leader of the home shard.

#ifndef RAFTLAB_SHARDKV_COORDINATOR_H_
#define RAFTLAB_SHARDKV_COORDINATOR_H_

#include <optional>
#include <set>

#include "shardkv/router.h"

namespace shardkv {

// Returns nothing if the decision is unknown. A clerk always learns it.
std::optional<Decision> Coordinate(Router& router, const Plan& plan);

// Tells the ending to the shards. When all have heard a commit, the home forgets it.
void Announce(Router& router, const Ending& ending, size_t home, const std::set<size_t>& shards);

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_COORDINATOR_H_
