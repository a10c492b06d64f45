// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failures of a ShardCluster, with their facts.

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

void ShardCluster::AddGroups(sim::Diagnosis* diagnosis) const {
  std::map<Party, GroupHistory::Event> newest;
  for (const GroupHistory::Event& event : past_.events()) {
    GroupHistory::Event& known = newest[past_.PartyOf(event.node)];
    if (event.number > known.number) known = event;
  }
  std::string sentence = absl::StrFormat("The test has asked for %d changes.", changes_.size());
  for (const auto& [group, event] : newest) {
    if (event.number == 0) continue;
    absl::StrAppendFormat(&sentence, " Group %d (from n%d on) has reported configuration %d at %s.",
                          group, FirstNodeOf(GroupOf(event.node)), event.number,
                          shown::Time(event.at));
  }
  diagnosis->seen.push_back(sentence);
  if (groups() > 0) AddRecentCalls(past_.calls(), FirstNodeOf(0), ControlNode(0) - 1, diagnosis);
}

sim::Diagnosis ShardCluster::DiagnoseLateness(const ClientWork& late, const std::string& key) {
  const std::vector<Gid>& owners = past_.newest().shards;
  const size_t shard = shardkv::ShardOf(key, past_.shards());
  const int64_t owner = shard < owners.size() ? owners[shard] - GidOf(0) : -1;
  const bool has_owner = owner >= 0 && owner < groups();
  const Cluster& servers = has_owner ? group(static_cast<int>(owner)) : *controller_;
  sim::Diagnosis diagnosis =
      DescribeLateWork(past_.calls(), late, has_owner ? servers.Health().leader : std::nullopt);
  if (has_owner) {
    diagnosis.seen.push_back(
        absl::StrFormat("Configuration %d gives shard %d, with this key, to group %d.",
                        past_.newest().number, shard, owners[shard]));
  }
  AddGroups(&diagnosis);
  servers.AddFacts(/*is_late=*/true, &diagnosis);
  return diagnosis;
}

sim::Diagnosis ShardCluster::DiagnoseResults(const std::vector<ClientWork>& work) {
  sim::Diagnosis diagnosis = DescribeWork(past_.calls(), work);
  controller_->AddFacts(/*is_late=*/false, &diagnosis);
  for (const auto& servers : groups_) servers->AddFacts(/*is_late=*/false, &diagnosis);
  return diagnosis;
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message) {
  sim::Diagnosis diagnosis;
  if (rule.stage == shardkv_rules::kQuery.stage) {
    diagnosis = DiagnoseResults(controls_);
  } else {
    AddGroups(&diagnosis);
  }
  Fail(rule, std::move(message), std::move(diagnosis));
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message, sim::Diagnosis diagnosis) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  failure.diagnosis = std::move(diagnosis);
  sim::Fail(std::move(failure));
}

void ShardCluster::FailForLateControl(const sim::Rule& rule, std::string message) {
  const auto oldest = std::ranges::find(controls_, sim::kNever, &ClientWork::returned);
  sim::Diagnosis diagnosis;
  if (oldest != controls_.end())
    diagnosis = DescribeLateWork(past_.calls(), *oldest, controller_->Health().leader);
  controller_->AddFacts(/*is_late=*/true, &diagnosis);
  Fail(rule, std::move(message), std::move(diagnosis));
}

}  // namespace tests
