// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reports of PaxosCluster: the table of the servers, and the way to the diagnoses.

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/known_failure.h"
#include "tests/paxos/paxos_cluster.h"

namespace tests {

paxos_diagnosis::View PaxosCluster::ViewNow() const {
  sim::World& world = servers_.world();
  return {
      .transcript = transcript_,
      .servers = {.first = 0, .count = size()},
      .now = world.now(),
      .calm_since = servers_.calm_since(),
      .runs = [this](int server) { return servers_.up(server) && !servers_.paused(server); },
      .link = [this](int from, int to) { return servers_.network().LinkUp(from, to); },
      .life = [&world](int server) { return world.incarnation(server); },
      .long_waits =
          [&world](int server) { return world.DescribeFibers(server, diagnosis::kOverdue / 2); }};
}

paxos_diagnosis::SlotView PaxosCluster::ViewOf(int64_t slot) const {
  paxos_diagnosis::SlotView view{.slot = slot, .done = done_};
  for (const int server : All()) {
    if (started_.contains({server, slot})) view.started.insert(server);
    if (HasDecided(server, slot)) view.decided.insert(server);
  }
  return view;
}

void PaxosCluster::FailForSilence(const sim::Rule& rule, int server, int64_t slot,
                                  absl::Duration waited) {
  sim::Failure failure = sim::FailureOf(
      rule, absl::StrFormat("n%d's service has not heard of a chosen value for slot %d in %s, "
                            "though a majority of the servers is up and connected",
                            server, slot, absl::FormatDuration(waited)));
  const sim::KnownFailure known(failure);
  if (HasTranscript()) failure.diagnosis = FindBlockedDecision(ViewNow(), ViewOf(slot), server);
  oracle_.set_last_slot(slot);
  servers_.Fail(std::move(failure));
}

void PaxosCluster::FailForMin(const sim::Rule& rule, int server, int64_t min, std::string message) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  const sim::KnownFailure known(failure);
  if (HasTranscript()) failure.diagnosis = FindWrongMin(ViewNow(), done_, server, min);
  servers_.Fail(std::move(failure));
}

std::optional<sim::Diagnosis> PaxosCluster::Diagnose(const sim::Failure& failure,
                                                     std::optional<sim::NodeId> in_step) const {
  if (!HasTranscript()) return std::nullopt;
  if (!in_step.has_value()) return FindCostlyStep(ViewNow(), failure.rule);
  return FindSlotStep(ViewNow(), ViewOf(oracle_.last_slot()), failure.rule, *in_step);
}

std::vector<std::string> PaxosCluster::DescribeServers() const {
  const int64_t slot = oracle_.last_slot();
  std::vector<std::string> lines = {absl::StrFormat("%-6s %-12s %-10s %-20s %s",
                                                    absl::StrCat("slot ", slot), "", "promised",
                                                    "accepted", "decided")};
  for (int server = 0; server < size(); ++server) {
    const char* const state = !servers_.up(server)         ? "down"
                              : servers_.paused(server)    ? "stands still"
                              : servers_.connected(server) ? "connected"
                                                           : "cut off";
    const paxos::Ballot promised = oracle_.PromisedBy(server);
    const paxos::Proposal accepted = oracle_.AcceptedBy(server);
    const std::string* const decision = DecisionOf(server, slot);
    lines.push_back(absl::StrFormat(
        "n%-5d %-12s %-10s %-20s %s", server, state, promised.round > 0 ? Shown(promised) : "-",
        accepted.ballot.round > 0
            ? absl::StrCat(ShownValue(accepted.value), " with ", Shown(accepted.ballot))
            : "-",
        decision != nullptr ? ShownValue(*decision) : "-"));
  }
  return lines;
}

}  // namespace tests
