// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] A clerk trusts its configuration until an operation fails. Then it asks the controller.

#include "shardkv/shard_clerk.h"

#include <algorithm>  // [4C]
#include <limits>
#include <utility>

#include "shardkv/transaction_messages.h"
#include "sim/sim.h"

namespace shardkv {

namespace {

// The pause before the clerk asks the controller for the configuration again.
constexpr absl::Duration kConfigPause = absl::Milliseconds(50);

}  // namespace

ShardClerk::ShardClerk(std::vector<labrpc::ClientEnd> controllers)
    : controller_(std::move(controllers)),
      client_id_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {}

std::string ShardClerk::Get(const std::string& key) {
  return Call({.operation = KeyOperation::kGet, .key = key});
}

void ShardClerk::Put(const std::string& key, const std::string& value) {
  Call({.operation = KeyOperation::kPut, .key = key, .value = value});
}

void ShardClerk::Append(const std::string& key, const std::string& value) {
  Call({.operation = KeyOperation::kAppend, .key = key, .value = value});
}

std::string ShardClerk::Call(KeyArgs args) {
  // A write keeps its numbers at every group, because the table of duplicates moves with the shard.
  if (args.operation != KeyOperation::kGet) {
    args.client_id = client_id_;
    args.sequence = ++last_sequence_;
  }
  while (true) {
    if (std::optional<std::string> value = AskGroup(args)) return *std::move(value);
    sim::SleepFor(kConfigPause);
    config_ = controller_.Query(-1);
  }
}

std::optional<std::string> ShardClerk::AskGroup(const KeyArgs& args) {
  if (config_.shards.empty()) return std::nullopt;  // no configuration yet
  const Gid gid = config_.shards[ShardOf(args.key, config_.shards.size())];
  const auto group = config_.groups.find(gid);
  if (group == config_.groups.end()) return std::nullopt;
  const std::vector<int>& servers = group->second;
  size_t& leader = leaders_[gid];
  for (size_t tries = 0; tries < servers.size(); ++tries) {
    auto reply =
        labrpc::ClientEnd(servers[leader % servers.size()]).Call<KeyReply>("ShardServer.Do", args);
    if (reply.has_value() && reply->error == ShardError::kOk) return std::move(reply->value);
    if (reply.has_value() && reply->error == ShardError::kWrongGroup) return std::nullopt;
    ++leader;
  }
  return std::nullopt;
}

// ---- [4C] Transactions. ----

std::vector<int> ShardClerk::ServersOf(const std::string& key) const {
  if (config_.shards.empty()) return {};  // no configuration yet
  const auto group = config_.groups.find(config_.shards[ShardOf(key, config_.shards.size())]);
  return group != config_.groups.end() ? group->second : std::vector<int>();
}

Outcome ShardClerk::Transact(const std::vector<Step>& steps) {
  // The longest pause after a failed transaction: at first, and after many attempts.
  constexpr absl::Duration kFirstPause = absl::Milliseconds(10);
  constexpr absl::Duration kLongestPause = absl::Milliseconds(100);

  TransactArgs args{.attempt = {.client_id = client_id_, .sequence = ++last_sequence_},
                    .steps = steps};
  // [4D] All attempts have the age of the first one, so the transaction becomes the oldest at last.
  args.began = absl::ToUnixNanos(sim::Now());
  for (absl::Duration pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    ++args.attempt.number;
    // The group of the first key is the coordinator.
    const auto reply =
        shardkv::AskGroup<TransactReply>(ServersOf(steps.at(0).key), "Transactions.Transact", args);
    if (reply.has_value() && reply->is_done) return reply->outcome;
    // Another transaction has one of the keys, or a group is not there. Two clients that disturb
    // each other need different pauses.
    sim::SleepFor(sim::Random::Duration(absl::ZeroDuration(), pause));
    config_ = controller_.Query(-1);
  }
}

}  // namespace shardkv
