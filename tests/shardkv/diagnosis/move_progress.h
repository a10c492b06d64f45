// Part of Raftlab, under the MIT License (see LICENSE).
//
// The progress of the moves in a failed run, as the calls between the groups show it.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVE_PROGRESS_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVE_PROGRESS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "tests/shardkv/shard_scene.h"

namespace tests {

class MoveProgress {
 public:
  explicit MoveProgress(const ShardScene& scene) : scene_(scene) {}

  // False if the solution does not report its configurations.
  bool IsBehind(Party group, int64_t number) const;
  // The group's calls to the controller in the last seconds.
  std::vector<Talk> PollsOf(Party group) const;
  // The calls that name the shard, and those between the two groups that name no shard.
  std::vector<Talk> TalksAbout(const ShardMove& move) const;
  bool IsUnderWay(const ShardMove& move) const;
  // True if the calls have ended with a yes, and the new owner has gone on.
  bool IsOver(const ShardMove& move) const;
  // True if some client has used the shard at its new owner.
  bool WasServedAfter(const ShardMove& move) const;
  // Of the group's moves in this configuration, the likeliest one to hold it up.
  std::optional<ShardMove> LeastAdvancedMove(Party group, int64_t number) const;

 private:
  bool IsMove(size_t shard, int64_t number) const;

  const ShardScene& scene_;
  const std::vector<ShardMove> moves_ = scene_.Moves();
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MOVE_PROGRESS_H_
