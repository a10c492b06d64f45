// Part of Raftlab, under the MIT License (see LICENSE).
//
// The life of a shard, for reports: its owners, and the calls that have moved it. The sentences only
// retell configurations and messages, so they are true for each design.

#ifndef RAFTLAB_TESTS_SHARDKV_SHARD_LIFE_H_
#define RAFTLAB_TESTS_SHARDKV_SHARD_LIFE_H_

#include <cstddef>
#include <optional>
#include <string>

#include "sim/failure.h"
#include "tests/shardkv/situations/group_history.h"

namespace tests {

// The key's last move between two groups that had begun by `until`.
std::optional<ShardMove> LastMoveOf(const GroupHistory& past, const std::string& key,
                                    sim::Nanos until);

// The move that an operation on the key waits for. If the key's owner has not adopted the key's
// move yet, this is a move of the owner's last configuration.
std::optional<ShardMove> AwaitedMoveOf(const GroupHistory& past, const std::string& key);

// Puts the owners of the key before the other facts. With a move, also its last calls up to `until`,
// and the guess then names the move.
void AddLifeOfShard(const GroupHistory& past, const std::string& key,
                    const std::optional<ShardMove>& move, sim::Nanos until,
                    sim::Diagnosis* diagnosis);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SHARD_LIFE_H_
