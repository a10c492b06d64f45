// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the judge knows about the moves of shards: from configurations, logs and calls. It never interprets a
// student's message, so the facts are true for each design.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVES_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVES_H_

#include <optional>
#include <string>
#include <vector>

#include "tests/kvraft/diagnosis/wrong_result.h"
#include "tests/shardkv/situations/group_history.h"

namespace tests::service {

// The group's first adoption of the configuration, or kNever. A design need not report adoptions.
Nanos AdoptionOf(const GroupHistory& past, Party group, int64_t number);
// The newest configuration that the group had adopted by then, or 0.
int64_t AdoptedBy(const GroupHistory& past, Party group, Nanos at = sim::kNever);

std::vector<ShardMove> MovesOfShard(const GroupHistory& past, size_t shard);

// "move of shard 8 from group 100 to group 101 in configuration 4"
std::string NameOf(const ShardMove& move);

// Follows the write from the group that executed it to the group that answered the read. Returns the
// first move on that way whose new owner did not get the write's text.
std::optional<ShardMove> FindMoveWithout(const GroupHistory& past, const WrongResult& wrong);

// The calls between the two parties, in both directions.
CallJournal::Entries CallsSince(const GroupHistory& past, Nanos since, Party group, Party other);

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVES_H_
