// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_journal.h"

#include <algorithm>
#include <utility>

#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

// A usual run needs a tenth of this.
constexpr size_t kMostBytes = size_t{48} << 20;

}  // namespace

void ShardJournal::Observe(const labrpc::Call& call, sim::Nanos now) {
  using enum labrpc::Call::State;
  if (call.method.starts_with("Raft.") || call.duplicate || call.state == kHandling) return;
  if (call.state == kRequestSent) {
    if (!Reserve(sizeof(Exchange) + call.method.size() + call.args.size())) return;
    exchanges_.push_back({.call = call, .from = PartyOf(call.from), .to = PartyOf(call.to)});
    return;
  }
  const auto exchange = std::ranges::lower_bound(exchanges_, call.id, {},
                                                 [](const Exchange& old) { return old.call.id; });
  if (exchange == exchanges_.end() || exchange->call.id != call.id) return;
  if (call.state == kReplied) exchange->heard_at = now;
  if (call.state != kReplySent || !Reserve(call.reply.size())) return;
  exchange->call.reply = call.reply;
  exchange->answered_at = now;
}

void ShardJournal::Applied(sim::NodeId node, raft::ApplyMsg step, sim::Nanos now) {
  if (step.kind == raft::ApplyMsg::Kind::kSnapshot) Add({Event::Kind::kSnapshot, node, now});
  if (step.kind != raft::ApplyMsg::Kind::kCommand) return;
  const Party party = PartyOf(node);
  if (step.index <= last_index(party) || !Reserve(sizeof(Entry) + step.data.size())) return;
  logs_[party].push_back({std::move(step), now});
}

void ShardJournal::Learn(const shardkv::Config& config) {
  if (config.shards.size() == shards_) configs_.try_emplace(config.number, config);
}

Party ShardJournal::PartyOf(sim::NodeId node) const {
  const auto party = parties_.find(node);
  return party == parties_.end() ? kClients : party->second;
}

int64_t ShardJournal::SizeOf(Party party) const {
  return std::ranges::count_if(parties_,
                               [party](const auto& node) { return node.second == party; });
}

int64_t ShardJournal::last_index(Party party) const {
  const auto log = logs_.find(party);
  return log == logs_.end() ? 0 : log->second.back().step.index;
}

ShardJournal::Exchanges ShardJournal::Find(
    sim::Nanos since, const std::function<bool(const Exchange&)>& matches) const {
  Exchanges found;
  for (const Exchange& exchange : exchanges_) {
    if (exchange.call.sent_at >= since && matches(exchange)) found.push_back(&exchange);
  }
  return found;
}

std::vector<const ShardJournal::Entry*> ShardJournal::EntriesOf(Party party, sim::Nanos since,
                                                                sim::Nanos until) const {
  std::vector<const Entry*> found;
  const auto log = logs_.find(party);
  if (log == logs_.end()) return found;
  for (const Entry& entry : log->second) {
    if (entry.at >= since && entry.at <= until) found.push_back(&entry);
  }
  return found;
}

std::map<int64_t, shardkv::Config> ShardJournal::Configs() const {
  std::map<int64_t, shardkv::Config> configs = configs_;
  for (const Exchange& exchange : exchanges_) {
    if (exchange.to != kControllers) continue;
    const std::optional<shardkv::Config> config = ConfigIn(exchange.call.reply);
    if (config && config->shards.size() == shards_) configs.try_emplace(config->number, *config);
  }
  return configs;
}

bool ShardJournal::is_complete() const { return bytes_ <= kMostBytes; }

bool ShardJournal::Reserve(size_t bytes) {
  bytes_ += bytes;
  return is_complete();
}

}  // namespace tests
