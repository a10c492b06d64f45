// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/transaction_mix.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "tests/kvraft/kv_mix.h"

namespace tests {

TransactionMix::TransactionMix(ShardCluster& cluster, Transactions& transactions,
                               std::vector<std::string> keys)
    : cluster_(cluster), transactions_(transactions), keys_(std::move(keys)) {
  sim::Choices& chance = cluster.chance();
  most_keys_ = DrawOneOf<uint64_t>(chance, "keys", {2, 2, 3, 4});
  single_percent_ = DrawOneOf<uint64_t>(chance, "single", {0, 10, 35});
  plain_percent_ = DrawOneOf<uint64_t>(chance, "plain", {0, 10, 35});
  unwritten_percent_ = DrawOneOf<uint64_t>(chance, "unwritten", {0, 25, 50});
  check_percent_ = DrawOneOf<uint64_t>(chance, "checks", {0, 20, 50});
  put_percent_ = DrawOneOf<uint64_t>(chance, "puts", {0, 0, 40});
  long_texts_ = DrawOneOf(chance, "long", {0, 0, 2});
  sim::Log(sim::Topic::kTest,
           "transactions: up to %d keys, %d%% with one key, %d%% plain operations, %d%% unwritten "
           "keys, %d%% checks, %d%% keys for Puts, %d long texts",
           most_keys_, single_percent_, plain_percent_, unwritten_percent_, check_percent_,
           put_percent_, long_texts_);
}

bool TransactionMix::Percent(uint64_t percent, const char* site) {
  return cluster_.chance().Chance(percent, 100, site);
}

std::string TransactionMix::DrawText() {
  if (long_texts_ == 0 || !Percent(5, "long")) return cluster_.NewText();
  --long_texts_;
  return cluster_.NewText(kLongestTextWithSnapshots);
}

void TransactionMix::RunOne(int client) {
  sim::Choices& chance = cluster_.chance();
  const size_t first = chance.Choose(keys_.size(), "first-key");
  if (Percent(plain_percent_, "plain")) {
    const std::string& key = keys_[first];
    return transactions_.Operate(client, Percent(50, "get") ? Get(key) : Append(key, DrawText()));
  }
  const size_t count =
      Percent(single_percent_, "single") ? 1 : 2 + chance.Choose(most_keys_ - 1, "keys");
  const size_t stride = Percent(25, "backwards") ? keys_.size() - 1 : 1;
  Steps steps;
  for (size_t i = 0; i < std::min(count, keys_.size()); ++i) {
    AddSteps(keys_[(first + i * stride) % keys_.size()], steps);
  }
  if (const std::optional<shardkv::Outcome> outcome = transactions_.Try(client, steps)) {
    Remember(steps, *outcome);
  }
}

// A Put follows a check of its key. Then the values show the order of all writes, and the check of
// the history needs no search.
void TransactionMix::AddSteps(const std::string& key, Steps& steps) {
  const bool puts = Percent(put_percent_, "put");
  const std::string name = puts ? key + "p" : key;
  const bool writes = !Percent(unwritten_percent_, "unwritten");
  if (!writes || puts || Percent(50, "look")) {
    const bool checks = (puts && writes) || Percent(check_percent_, "check");
    steps.push_back(checks ? Check(name, known_[name]) : Get(name));
  }
  if (!writes) return;
  steps.push_back((puts ? Put : Append)(name, DrawText()));
  if (Percent(20, "read-back")) steps.push_back(Get(name));
}

void TransactionMix::Remember(const Steps& steps, const shardkv::Outcome& outcome) {
  using enum shardkv::Step::Kind;
  if (outcome.refused_by.has_value()) {
    known_[steps[static_cast<size_t>(*outcome.refused_by)].key] = outcome.seen[0];
    return;
  }
  auto seen = outcome.seen.begin();
  for (const shardkv::Step& step : steps) {
    if (step.kind == kGet) known_[step.key] = *seen++;
    if (step.kind == kPut) known_[step.key] = step.value;
    if (step.kind == kAppend) known_[step.key] += step.value;
  }
}

}  // namespace tests
