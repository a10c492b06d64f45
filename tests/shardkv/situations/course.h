// Part of Raftlab, under the MIT License (see LICENSE).
//
// The course of a finished run of lab 4, and the searches for its situations. The judge knows all
// configurations only at the end, so most situations are found then.

#ifndef RAFTLAB_TESTS_SHARDKV_SITUATIONS_COURSE_H_
#define RAFTLAB_TESTS_SHARDKV_SITUATIONS_COURSE_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "shardkv/config.h"
#include "shardkv/transaction.h"
#include "sim/border.h"
#include "tests/shardkv/situations/group_history.h"

namespace tests {

struct Course {
  // A transaction, or a plain operation as one step.
  struct Work {
    std::vector<shardkv::Step> steps;
    bool is_transaction = false;
    bool is_refused = false;
    bool is_abandoned = false;  // its client has crashed
    sim::Nanos began = 0;
    sim::Nanos ended = sim::kNever;
    std::map<Party, sim::Nanos> asked = {};  // the clerk's first request to each group
    Party answered_by = shardkv::kNobody;    // the last reply that has arrived

    bool IsOpenAt(sim::Nanos moment) const { return began <= moment && moment < ended; }
    bool Writes(const std::string& key) const {
      return std::ranges::any_of(
          steps, [&key](const shardkv::Step& step) { return step.writes() && step.key == key; });
    }
  };

  const GroupHistory& history;
  const std::vector<Work>& work;           // in the order of their beginnings
  const std::vector<ClientWork>& changes;  // the same; change i has made configuration i + 1
  const std::vector<shardkv::Config>& configs;
  std::vector<ShardMove> moves;  // between two groups

  size_t ShardOf(const shardkv::Step& step) const {
    return shardkv::ShardOf(step.key, history.shards());
  }
  // REQUIRES: 1 <= number < configs.size().
  const ClientWork& ChangeOf(int64_t number) const {
    return changes[static_cast<size_t>(number - 1)];
  }
  const shardkv::Config& ConfigOf(int64_t number) const {
    return configs[static_cast<size_t>(number)];
  }
  // The configuration of the last change that had begun.
  const shardkv::Config& ConfigAt(sim::Nanos moment) const {
    const auto later = std::ranges::upper_bound(changes, moment, {}, &ClientWork::began);
    return ConfigOf(std::min(later - changes.begin(), std::ssize(configs) - 1));
  }
};

void FindSituationsOfController(const Course& course);
void FindSituationsOfMoves(const Course& course);
void FindSituationsOfTransactions(const Course& course);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SITUATIONS_COURSE_H_
