// Part of Raftlab, under the MIT License (see LICENSE).

#include <set>

#include "tests/shardkv/config_oracle.h"
#include "tests/shardkv/situations.h"
#include "tests/shardkv/situations/course.h"

namespace tests {

void FindSituationsOfController(const Course& course) {
  namespace rows = shardkv_situations;
  for (size_t i = 1; i < course.changes.size(); ++i) {
    rows::kRivalChanges.ReachIf(course.changes[i].began < course.changes[i - 1].returned);
  }
  std::set<shardkv::Gid> joined;
  for (size_t number = 1; number < course.configs.size(); ++number) {
    const shardkv::Config& before = course.configs[number - 1];
    const shardkv::Config& after = course.configs[number];
    rows::kSpareGroups.ReachIf(after.groups.size() > after.shards.size());
    if (after.groups == before.groups) {
      rows::kIdleChange.ReachIf(after.shards == before.shards);
      continue;
    }
    rows::kUnbalanced.ReachIf(FindImbalance(before).has_value());
    for (const auto& [gid, servers] : after.groups) {
      rows::kRejoin.ReachIf(!joined.insert(gid).second && !before.groups.contains(gid));
    }
  }
}

}  // namespace tests
