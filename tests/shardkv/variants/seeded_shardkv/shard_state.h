// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state machine of a group. Each shard has a cell, which goes through the configurations.

#ifndef RAFTLAB_SHARDKV_SHARD_STATE_H_
#define RAFTLAB_SHARDKV_SHARD_STATE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"
#include "shardkv/shard_data.h"

namespace shardkv {

struct Cell {
  // A closing shard has a new owner, but waits until its locks are free.
  enum class Phase : uint8_t { kAway, kAwaited, kHere, kClosing };
  Phase phase = Phase::kAway;
  int64_t number = 0;
  int64_t moved_in = 0;  // the configuration that gave the shard to its keeper
  bool has_owner = false;
  Gid keeper = kNobody;  // the last owner
  std::vector<int> keeper_servers;
  std::vector<int> source;  // of an awaited shard
  ShardData data;
};
BOOST_DESCRIBE_STRUCT(Cell, (),
                      (phase, number, moved_in, has_owner, keeper, keeper_servers, source, data))

struct Parcel {
  int64_t number = 0;
  std::vector<int> receivers;
  ShardData data;
};
BOOST_DESCRIBE_STRUCT(Parcel, (), (number, receivers, data))

using MoveId = std::pair<size_t, int64_t>;  // the shard, and the number of the change

struct GroupState {
  Gid gid = kNobody;
  std::vector<Cell> cells;
  std::map<MoveId, Parcel> outbox;
  std::map<MoveId, std::vector<int>> unreported;  // with the old owner's servers
  Serials serials;                                // if the group has one table

  Result Execute(const Command& command, int64_t now);
  // The result of a command that needs no entry in this state.
  std::optional<Result> AnswerAtOnce(const Command& command) const;
  // The numbers of the configurations that a cell could adopt.
  std::set<int64_t> Wanted() const;
  bool Serves(size_t shard) const;

 private:
  // The answer to a command for a shard that is not served, or with a number that does not fit.
  std::optional<Result> Refusal(const Command& command) const;
  Result Settle(const Command& command, int64_t now);
  Result OnePhase(const Plan& plan, int64_t now);
  void Adopt(const Config& config);
  void StepCell(size_t shard, const Config& config);
  void PackIfFree(size_t shard);
  Result Install(size_t shard, Parcel parcel);
  bool HasArrived(size_t shard, int64_t number) const;
  Result Elsewhere(size_t shard) const;
};
BOOST_DESCRIBE_STRUCT(GroupState, (), (gid, cells, outbox, unreported, serials))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_STATE_H_
