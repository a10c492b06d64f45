// Part of Raftlab, under the MIT License (see LICENSE).
//
// One shard: its values, and all that transactions know about them. It moves as a whole.

#ifndef RAFTLAB_SHARDKV_SHARD_DATA_H_
#define RAFTLAB_SHARDKV_SHARD_DATA_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <boost/describe.hpp>

#include "shardkv/shard_messages.h"

namespace shardkv {

using Serials = std::map<uint64_t, int64_t>;  // of each client's last plain write

// A yes, with its locks.
struct Promise {
  size_t home = 0;
  int64_t born = 0;
  int64_t made = 0;
  std::set<std::string> keys;
  Values writes;
  Vote vote;
};
BOOST_DESCRIBE_STRUCT(Promise, (), (home, born, made, keys, writes, vote))

// A commit that some shard may not have heard.
struct Commit {
  int64_t made = 0;
  std::set<size_t> others;
};
BOOST_DESCRIBE_STRUCT(Commit, (), (made, others))

enum class Obstacle : uint8_t { kNone, kYounger, kOlder };

struct ShardData {
  Values values;
  Serials serials;
  std::map<Attempt, Promise> promises;
  std::map<uint64_t, Attempt> ended;  // each client's last attempt; no earlier one is prepared
  std::map<uint64_t, Claim> claims;
  // Of the transactions that have their home here:
  std::map<Attempt, Commit> commits;
  std::map<uint64_t, std::pair<int64_t, Outcome>> outcomes;  // with the client's serial

  Result Plain(const Part& part, int64_t now, Serials& done);
  Result Peek(const Part& part) const;
  Result Prepare(const Part& part, int64_t now);
  Decision Decide(const Proposal& proposal, int64_t now);
  void Finish(const Ending& ending, int64_t now);

  // The decision, if it cannot change any more.
  std::optional<Decision> Decided(const Attempt& attempt) const;
  Obstacle ObstacleOf(const Part& part, int64_t now) const;

 private:
  std::string ValueOf(const std::string& key) const;
  bool HasEnded(const Attempt& attempt) const;
  Promise Evaluate(const Part& part, int64_t now) const;
  void SetClaim(uint64_t client, const std::optional<Claim>& claim, int64_t now);
};
BOOST_DESCRIBE_STRUCT(ShardData, (), (values, serials, promises, ended, claims, commits, outcomes))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_DATA_H_
