// Part of Raftlab, under the MIT License (see LICENSE).
//
// Gives the searches of tests/oracles/diagnosis/ their view of a Cluster.

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

// A machine that has made most calls of a run that has made very many.
diagnosis::Found FindBusiestCaller(const labrpc::Network& network, int nodes) {
  constexpr int64_t kManyCalls = 10'000;
  int64_t all = 0;
  sim::NodeId busiest = 0;
  for (sim::NodeId node = 0; node < nodes; ++node) {
    all += network.sent(node);
    if (network.sent(node) > network.sent(busiest)) busiest = node;
  }
  if (network.sent(busiest) < std::max(kManyCalls, all / 2)) return std::nullopt;
  return sim::Diagnosis{
      .seen = {absl::StrFormat("n%d has made %d of all %d calls.", busiest, network.sent(busiest),
                               all)},
      .step = absl::StrFormat("The loop that makes the calls of n%d below, and the wait in it.",
                              busiest),
      .servers = {busiest}};
}

}  // namespace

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
  const OtherRules* const other = messages_.other_rules();
  diagnosis::Found found = other != nullptr
                               ? other->Diagnose(SceneNow(), Health().applied, &failure)
                               : diagnosis::DiagnosisOf(SceneNow(), failure, in_step);
  const bool saves_wait = options_.slowest_save > absl::ZeroDuration();
  if (found.has_value() && !found->step.empty() && saves_wait &&
      failure.verdict == sim::Verdict::kSafety) {
    found->step +=
        " Other fibers ran during each save. So also check that Start(), and each other function "
        "that changes the state, takes the lock.";
  }
  if (found.has_value() || other != nullptr || failure.rule != &sim::run_rules::kRealTime) {
    return found;
  }
  return FindBusiestCaller(network(), world().node_count());
}

}  // namespace tests
