// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failures of a ShardCluster, with their facts.

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/harness/plural.h"
#include "tests/shardkv/control_picture.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_life.h"

namespace tests {

void ShardCluster::AddAdoptions(sim::Diagnosis* diagnosis) const {
  std::map<Party, GroupHistory::Event> newest;
  for (const GroupHistory::Event& event : past_.events()) {
    GroupHistory::Event& known = newest[past_.PartyOf(event.node)];
    if (event.number > known.number) known = event;
  }
  std::string sentence =
      absl::StrFormat("The test has asked for %s.", Counted(changes_.size(), "change"));
  for (const auto& [group, event] : newest) {
    if (event.number == 0) continue;
    absl::StrAppendFormat(&sentence, " Group %d (from n%d on) has reported configuration %d at %s.",
                          group, FirstNodeOf(GroupOf(event.node)), event.number,
                          shown::Time(event.at));
  }
  diagnosis->seen.push_back(sentence);
}

void ShardCluster::AddGroups(sim::Diagnosis* diagnosis) const {
  AddAdoptions(diagnosis);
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
  const std::optional<ShardMove> move = AwaitedMoveOf(past_, key);
  move.has_value() ? AddAdoptions(&diagnosis) : AddGroups(&diagnosis);
  AddShard(key, move, sim::kNever, &diagnosis);
  BlameAdoption(move, &diagnosis);
  // The other group of the move may be the blocked one.
  const Cluster* blocked = &servers;
  for (const Cluster* other : GroupsOf(move)) {
    const RaftHealth health = other->Health();
    if (health.needs_own_entry || health.blocked.has_value()) blocked = other;
  }
  blocked->AddFacts(/*is_late=*/true, &diagnosis);
  return diagnosis;
}

void ShardCluster::BlameAdoption(const std::optional<ShardMove>& move,
                                 sim::Diagnosis* diagnosis) const {
  int64_t oldest = std::ssize(changes_);
  int64_t newest = 0;
  for (int group = 0; group < groups(); ++group) {
    oldest = std::min(oldest, LastAdopted(group));
    newest = std::max(newest, LastAdopted(group));
  }
  if (oldest == std::ssize(changes_)) return;
  // A design that goes through the configurations shard by shard reports no adoption at all.
  if (newest == 0 && move.has_value()) return;
  const std::string adoption =
      "The adoption of configurations: a leader asks the controller for the one after its own, "
      "also if there are newer ones, and proposes it.";
  // A group adopts nothing during a move, so a move that all groups know of is the likelier cause.
  const bool may_wait_for_move = move.has_value() && move->number <= oldest;
  if (diagnosis->step.empty()) {
    diagnosis->step = adoption;
  } else if (may_wait_for_move) {
    diagnosis->step += " Then: " + adoption;
  } else {
    diagnosis->step = adoption + " Then: " + diagnosis->step;
  }
}

std::vector<const Cluster*> ShardCluster::GroupsOf(const std::optional<ShardMove>& move) const {
  std::vector<const Cluster*> found;
  if (!move.has_value()) return found;
  for (const Gid gid : {move->from, move->to}) {
    if (gid >= GidOf(0) && gid < GidOf(groups()))
      found.push_back(groups_[static_cast<size_t>(gid - GidOf(0))].get());
  }
  return found;
}

void ShardCluster::AddShard(const std::string& key, const std::optional<ShardMove>& move,
                            sim::Nanos until, sim::Diagnosis* diagnosis) {
  AddLifeOfShard(past_, key, move, until, diagnosis);
  for (const Cluster* servers : GroupsOf(move))
    world().evidence().PutStatesFirst(static_cast<const BasicCluster*>(servers));
}

sim::Diagnosis ShardCluster::DiagnoseResults(const std::vector<ClientWork>& work) {
  sim::Diagnosis diagnosis = DescribeWork(past_.calls(), work);
  controller_->AddFacts(/*is_late=*/false, &diagnosis);
  for (const auto& servers : groups_) servers->AddFacts(/*is_late=*/false, &diagnosis);
  const auto last = std::ranges::max_element(work, {}, &ClientWork::returned);
  if (last != work.end() && last->key.has_value()) {
    const std::optional<ShardMove> move = LastMoveOf(past_, *last->key, last->returned);
    if (move.has_value())
      diagnosis.step =
          "The execution of a command, with its checks of the owner and for duplicates.";
    AddShard(*last->key, move, last->returned, &diagnosis);
  }
  return diagnosis;
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message) {
  sim::Diagnosis diagnosis;
  if (rule.stage == shardkv_rules::kQuery.stage) {
    diagnosis = DiagnoseResults(controls_);
    if (rule.verdict == sim::Verdict::kLinearizability) SuspectLastControls(world(), controls_);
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
