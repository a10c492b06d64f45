// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/situations/group_history.h"

#include <algorithm>
#include <utility>

namespace tests {
namespace {

// A usual run needs a tenth of this.
constexpr size_t kMostBytes = size_t{48} << 20;

}  // namespace

std::vector<ShardMove> MovesOf(const std::map<int64_t, shardkv::Config>& configs, size_t shards) {
  std::vector<ShardMove> moves;
  std::vector<Party> keepers(shards, shardkv::kNobody);
  for (int64_t number = 1; configs.contains(number); ++number) {
    for (size_t shard = 0; shard < keepers.size(); ++shard) {
      const Party owner = configs.at(number).shards[shard];
      if (owner <= 0 || owner == keepers[shard]) continue;
      moves.push_back({shard, number, std::exchange(keepers[shard], owner), owner});
    }
  }
  return moves;
}

void GroupHistory::Applied(sim::NodeId node, raft::ApplyMsg step, sim::Nanos now) {
  if (step.kind == raft::ApplyMsg::Kind::kSnapshot) Add({Event::Kind::kSnapshot, node, now});
  if (step.kind != raft::ApplyMsg::Kind::kCommand) return;
  const Party party = PartyOf(node);
  if (step.index <= last_index(party) || bytes_ > kMostBytes) return;
  bytes_ += sizeof(Entry) + step.data.size();
  logs_[party].push_back({std::move(step), now});
}

void GroupHistory::Learn(const shardkv::Config& config) {
  if (config.shards.size() != shards_) return;
  configs_.try_emplace(config.number, config);
  if (config.number >= newest_.number) newest_ = config;
}

Party GroupHistory::PartyOf(sim::NodeId node) const {
  const auto party = parties_.find(node);
  return party == parties_.end() ? kClients : party->second;
}

int64_t GroupHistory::SizeOf(Party party) const {
  return std::ranges::count_if(parties_,
                               [party](const auto& node) { return node.second == party; });
}

int64_t GroupHistory::last_index(Party party) const {
  const auto log = logs_.find(party);
  return log == logs_.end() ? 0 : log->second.back().step.index;
}

std::vector<const GroupHistory::Entry*> GroupHistory::EntriesOf(Party party, sim::Nanos since,
                                                                sim::Nanos until) const {
  std::vector<const Entry*> found;
  const auto log = logs_.find(party);
  if (log == logs_.end()) return found;
  for (const Entry& entry : log->second) {
    if (entry.at >= since && entry.at <= until) found.push_back(&entry);
  }
  return found;
}

}  // namespace tests
