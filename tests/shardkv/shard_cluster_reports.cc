// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failures of a ShardCluster that have a diagnosis.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/world/known_failure.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

ClientWork WorkOf(const linearizability::KvOperation& operation) {
  using Kind = linearizability::KvInput::Kind;
  const linearizability::KvInput& input = operation.input;
  ClientWork work{.name = absl::StrCat("client ", operation.client, "'s ",
                                       linearizability::KvModel().Call(input)),
                  .began = operation.call_ns,
                  .returned = operation.return_ns.value_or(sim::kNever),
                  .keys = {input.key}};
  if (input.kind != Kind::kGet) {
    work.writes = {{input.key, input.value, input.kind == Kind::kPut}};
  } else if (!work.is_open()) {
    work.reads = {{input.key, operation.output.value}};
  }
  return work;
}

}  // namespace

ShardScene ShardCluster::SceneOf(std::vector<ClientWork> work) {
  std::map<Party, RaftHealth> health = {{kControllers, controller_->Health()}};
  for (int number = 0; number < groups(); ++number) health[GidOf(number)] = group(number).Health();
  return {journal_, clerks_, world().now(), std::move(health), std::move(work), changes_};
}

sim::Diagnosis ShardCluster::Diagnose(Symptom symptom, const std::vector<size_t>& operations) {
  if (operations.empty() || !journal_.is_complete()) return {};
  std::vector<ClientWork> work;
  for (const linearizability::KvOperation& operation : history()) {
    work.push_back(WorkOf(operation));
    work.back().node = NodeOf(static_cast<int>(operation.client));
    work.back().is_deaf = IsDeaf(static_cast<int>(operation.client));
  }
  const ShardScene scene = SceneOf(std::move(work));
  if (symptom == Symptom::kWrongAnswer) return DiagnoseWrongAnswer(scene, operations);
  const ClientWork& subject = scene.work[operations.front()];
  return symptom == Symptom::kLate ? DiagnoseLateWork(scene, subject)
                                   : DiagnoseEarlyReturn(scene, subject);
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message) {
  const sim::KnownFailure known(sim::FailureOf(rule, message));
  if (&rule == &shardkv_rules::kOwnShards || &rule == &shardkv_rules::kOneOwner) {
    Fail(rule, std::move(message),
         {.step = "the check whether the group serves a shard, when it executes an operation; or "
                  "the state that the adoption of a configuration gives to the shard; or the "
                  "clerk, which may return only after a success"});
  }
  const ShardScene scene = SceneOf({});
  const bool is_about_disks =
      &rule == &shardkv_rules::kDeleteMoved || &rule == &shardkv_rules::kDeleteEverywhere;
  Fail(rule, std::move(message),
       is_about_disks ? DiagnoseKeptShards(scene) : DiagnoseWrongControl(scene, rule));
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message, sim::Diagnosis diagnosis) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  if (journal_.is_complete()) failure.diagnosis = std::move(diagnosis);
  sim::Fail(std::move(failure));
}

void ShardCluster::FailForLateControl(const sim::Rule& rule, std::string message) {
  const sim::KnownFailure known(sim::FailureOf(rule, message));
  const auto oldest =
      std::ranges::min_element(open_controls_, {}, [](const auto& call) { return call.second; });
  if (oldest == open_controls_.end()) Fail(rule, std::move(message), {});
  Fail(rule, std::move(message), DiagnoseLateControl(SceneOf({}), oldest->first));
}

}  // namespace tests
