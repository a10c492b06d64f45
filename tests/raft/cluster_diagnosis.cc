// Part of Raftlab, under the MIT License (see LICENSE).
//
// Gives the searches of tests/oracles/diagnosis/ their view of a Cluster.

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/raft/cluster.h"

namespace tests {

diagnosis::Scene Cluster::SceneNow() const {
  return {
      .journal = *journal_,
      .servers = servers_,
      .now = world().now(),
      .calm_since = calm_since(),
      .steady = options_.steady,
      .is_reliable = network().reliable(),
      .has_service = options_.service_config.has_value(),
      .members = options_.founders.has_value() ? std::optional(CommittedMembers()) : std::nullopt,
      .runs = [this](sim::NodeId node) { return world().up(node) && !paused(node - NodeOf(0)); },
      .link = [this](sim::NodeId from, sim::NodeId to) { return network().LinkUp(from, to); },
      .long_waits =
          [this](sim::NodeId node) { return world().DescribeFibers(node, diagnosis::kOverdue); },
  };
}

RaftHealth Cluster::Health() const {
  const OtherRules* const other = messages_.other_rules();
  if (other == nullptr && !options_.service_states) return diagnosis::HealthOf(SceneNow());
  RaftHealth health{.committed = last_committed()};
  for (int server = 0; server < size(); ++server) {
    health.applied.push_back(applies_.last_applied(NodeOf(server)));
  }
  health.summary =
      absl::StrFormat("The last index that any server has applied is %d.", health.committed);
  if (other != nullptr) health.blocked = other->Diagnose(SceneNow(), health.applied, nullptr);
  return health;
}

std::optional<sim::Diagnosis> Cluster::Diagnose(const sim::Failure& failure,
                                                std::optional<sim::NodeId> in_step) const {
  const bool is_of_another = !failure.context.empty() && failure.context != Context();
  if (journal_ == nullptr || options_.service_states || is_of_another) return std::nullopt;
  if (const OtherRules* const other = messages_.other_rules()) {
    auto found = other->Diagnose(SceneNow(), Health().applied, &failure);
    const bool saves_wait = options_.slowest_save > absl::ZeroDuration();
    if (found.has_value() && !found->step.empty() && saves_wait &&
        failure.verdict == sim::Verdict::kSafety) {
      found->step +=
          " Other fibers ran during each save, so also look for a function without the lock.";
    }
    return found;
  }
  return diagnosis::DiagnosisOf(SceneNow(), failure, in_step);
}

}  // namespace tests
