// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/balance.h"

#include <algorithm>
#include <map>
#include <vector>

namespace shardkv {

void Balance(Config* config) {
  std::map<Gid, std::vector<size_t>> owned;
  for (const auto& [gid, servers] : config->groups) owned[gid] = {};
  std::vector<size_t> free;  // the shards that must move
  for (size_t shard = 0; shard < config->shards.size(); ++shard) {
    const auto owner = owned.find(config->shards[shard]);
    if (owner != owned.end()) {
      owner->second.push_back(shard);
    } else {
      free.push_back(shard);
    }
  }
  if (owned.empty()) {
    config->shards.assign(config->shards.size(), kNobody);
    return;
  }

  // If the shards do not divide evenly, the largest groups keep one more, so the fewest shards
  // move. Groups of equal size are ordered by number, so all servers choose the same groups.
  std::vector<Gid> by_size;
  for (const auto& [gid, shards] : owned) by_size.push_back(gid);
  std::ranges::stable_sort(by_size,
                           [&](Gid a, Gid b) { return owned[a].size() > owned[b].size(); });
  const size_t least = config->shards.size() / by_size.size();
  const size_t with_one_more = config->shards.size() % by_size.size();
  const auto share = [&](size_t rank) { return least + (rank < with_one_more ? 1 : 0); };

  // First the large groups give shards away, and then the small groups take them.
  for (size_t rank = 0; rank < by_size.size(); ++rank) {
    std::vector<size_t>& shards = owned[by_size[rank]];
    while (shards.size() > share(rank)) {
      free.push_back(shards.back());
      shards.pop_back();
    }
  }
  for (size_t rank = 0; rank < by_size.size(); ++rank) {
    for (size_t have = owned[by_size[rank]].size(); have < share(rank); ++have) {
      config->shards[free.back()] = by_size[rank];
      free.pop_back();
    }
  }
}

}  // namespace shardkv
