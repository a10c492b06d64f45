// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/owner_oracle.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/str_format.h"
#include "tests/shardkv/rules.h"

namespace tests {

using labrpc::Call;
using shardkv::Config;
using shardkv::Gid;

void OwnerOracle::Moved(int client, Gid gid, const Call& call) {
  if (call.duplicate) return;
  Asking& asking = asking_[client];
  if (call.state == Call::State::kRequestSent) {
    asking.since.try_emplace(gid, call.sent_at);
    asking.last_call = call.id;
  }
  if (call.state == Call::State::kReplied) {
    asking.answer = gid;
    if (call.id != asking.last_call) asking.at_once = true;
  }
}

std::optional<Gid> OwnerOracle::AnswerOf(int client) const {
  const auto asking = asking_.find(client);
  if (asking == asking_.end() || asking->second.at_once ||
      !asking->second.since.contains(asking->second.answer)) {
    return std::nullopt;
  }
  return asking->second.answer;
}

void OwnerOracle::Returns(int client, const std::string& key, sim::Nanos at) {
  const std::optional<Gid> gid = AnswerOf(client);
  if (!gid.has_value()) return;
  // Another group may have executed the operation, and this one has only acknowledged a duplicate.
  // It can do so without serving the shard: from a stale state, or from a table for the whole group.
  if (asking_[client].since.size() > 1) return;
  answers_.push_back({.client = client,
                      .key = key,
                      .gid = *gid,
                      .asked_at = asking_[client].since[*gid],
                      .returned_at = at});
}

std::optional<sim::Failure> OwnerOracle::FindWrongOwner(const std::vector<Config>& configs,
                                                        Answer* wrong) const {
  const size_t shards = configs.front().shards.size();
  std::vector<std::vector<Answer>> by_shard(shards);
  for (const Answer& answer : answers_) {
    by_shard[shardkv::ShardOf(answer.key, shards)].push_back(answer);
  }
  for (size_t shard = 0; shard < shards; ++shard) {
    std::ranges::stable_sort(by_shard[shard], {}, &Answer::asked_at);
    if (auto failure = FindWrongOwnerOf(shard, by_shard[shard], configs, wrong)) return failure;
  }
  return std::nullopt;
}

// Each answer was given under some configuration. That configuration is at least as new as the one
// of any answer that had returned before this request began. The search takes the earliest
// configuration that fits, because it leaves the most choices for later answers.
std::optional<sim::Failure> OwnerOracle::FindWrongOwnerOf(size_t shard,
                                                          const std::vector<Answer>& answers,
                                                          const std::vector<Config>& configs,
                                                          Answer* wrong) const {
  std::vector<size_t> number(answers.size());  // by answer: the earliest configuration that fits
  std::vector<size_t> by_return(answers.size());
  std::iota(by_return.begin(), by_return.end(), size_t{0});
  std::ranges::stable_sort(by_return, {}, [&](size_t i) { return answers[i].returned_at; });
  auto returned = by_return.begin();
  size_t witness = answers.size();  // the earlier answer with the latest configuration
  for (size_t i = 0; i < answers.size(); ++i) {
    const Answer& answer = answers[i];
    for (; answers[*returned].returned_at < answer.asked_at; ++returned) {
      if (witness == answers.size() || number[*returned] > number[witness]) witness = *returned;
    }
    const bool has_witness = witness < answers.size();
    const auto may_be = [&](size_t candidate) {
      return candidate < configs.size() &&
             (candidate == 0 ||
              (candidate <= changes_.size() && changes_[candidate - 1] <= answer.returned_at));
    };
    size_t& at = number[i];
    at = has_witness ? number[witness] : 0;
    while (may_be(at) && configs[at].shards[shard] != answer.gid) ++at;
    if (may_be(at)) continue;
    if (wrong != nullptr) *wrong = answer;
    const std::string what = absl::StrFormat(
        "group %d served client %d, which requested key \"%s\" at %.6f s and got the reply at %.6f "
        "s",
        answer.gid, answer.client, answer.key, static_cast<double>(answer.asked_at) / 1e9,
        static_cast<double>(answer.returned_at) / 1e9);
    if (!has_witness) {
      return sim::FailureOf(
          shardkv_rules::kOneOwner, what,
          {.advice = absl::StrFormat(
               "No configuration up to then assigns the key's shard, %d, to that group.", shard)});
    }
    return sim::FailureOf(
        shardkv_rules::kOneOwner, what,
        {.advice = absl::StrFormat(
             "But group %d, which owns the key's shard, %d, as of configuration %d, had already "
             "served client %d at %.6f s. No configuration in between assigns the shard to group "
             "%d: only one group at a time may serve a shard.",
             answers[witness].gid, shard, number[witness], answers[witness].client,
             static_cast<double>(answers[witness].returned_at) / 1e9, answer.gid)});
  }
  return std::nullopt;
}

}  // namespace tests
