// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/balance.h"

#include <algorithm>
#include <vector>

#include "shardkv/design.h"

namespace shardkv {

void Level(Config& config) {
  std::vector<Gid> gids;
  for (const auto& [gid, servers] : config.groups) gids.push_back(gid);
  std::vector<Gid>& owners = config.shards;
  for (Gid& owner : owners) {
    if (!config.groups.contains(owner)) owner = kNobody;
  }
  if (gids.empty()) return;
  if (design::kLargeGidsFirst) std::ranges::reverse(gids);
  if (design::kHighShardsFirst) std::ranges::reverse(owners);
  const auto load = [&](Gid gid) { return std::ranges::count(owners, gid); };
  while (true) {
    const Gid taker = std::ranges::min(gids, {}, load);
    const Gid giver = load(kNobody) > 0 ? kNobody : std::ranges::max(gids, {}, load);
    if (giver != kNobody && load(giver) <= load(taker) + 1) break;
    *std::ranges::find(owners, giver) = taker;
  }
  if (design::kHighShardsFirst) std::ranges::reverse(owners);
}

}  // namespace shardkv
