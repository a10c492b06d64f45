// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reports of PaxosCluster: a missing decision, and the table of the servers.

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "tests/cluster/shown.h"
#include "tests/paxos/guesses.h"
#include "tests/paxos/paxos_cluster.h"

namespace tests {

void PaxosCluster::FailForSilence(const sim::Rule& rule, int server, int64_t slot,
                                  absl::Duration waited) {
  sim::Failure failure = sim::FailureOf(
      rule, absl::StrFormat("n%d's service has not heard of a chosen value for slot %d in %s, "
                            "though a majority of the servers is up and connected",
                            server, slot, shown::Duration(waited)));
  failure.diagnosis = {
      .servers = {server}, .object = {"slot", absl::StrCat(slot)}, .is_complete = true};
  for (int other = 0; other < size() && failure.diagnosis.seen.empty(); ++other) {
    if (!HasDecided(other, slot)) continue;
    failure.diagnosis.seen = {absl::StrFormat(
        "A value is chosen for slot %d, and n%d's service has received it.", slot, other)};
    failure.diagnosis.step = paxos_guesses::kUntoldDecision.Text();
  }
  if (const auto learn = last_learns_.find({server, slot}); learn != last_learns_.end()) {
    failure.diagnosis.marks = {learn->second.end};
    failure.diagnosis.traced_outputs = {learn->second.traced};
  }
  oracle_.set_last_slot(slot);
  if (failure.diagnosis.seen.empty()) {
    failure.diagnosis.servers.clear();
    failure.diagnosis = FindStrictAcceptor().value_or(failure.diagnosis);
  }
  servers_.Fail(std::move(failure));
}

std::optional<sim::Diagnosis> PaxosCluster::FindStrictAcceptor() const {
  for (int acceptor = 0; acceptor < size(); ++acceptor) {
    const auto refusal = oracle_.NeedlessRefusalBy(acceptor);
    if (!refusal.has_value()) continue;
    return sim::Diagnosis{
        .seen = {absl::StrFormat(
            "n%d rejected an Accept with ballot %s, which is the ballot that it had promised.",
            acceptor, Shown(refusal->ballot))},
        .step = paxos_guesses::kStrictAcceptor.Text(),
        .servers = {acceptor},
        .is_complete = true,
        .marks = {{acceptor, sim::EventMark::On::kRequest, refusal->call},
                  {acceptor, sim::EventMark::On::kRequest, 0, "Prepare"}}};
  }
  return std::nullopt;
}

// Only a run with a log becomes a report, so other runs need not decode the message.
void PaxosCluster::NoteLearn(const labrpc::Call& call) {
  sim::World& world = servers_.world();
  const bool leaves = call.state == labrpc::Call::State::kRequestSent;
  if (!world.options().verbose || !leaves || call.method != "Paxos.Learn") return;
  const int64_t slot =
      labgob::Decode<paxos::LearnArgs>(call.args).value_or(paxos::LearnArgs()).slot;
  last_learns_[{call.to, slot}] = {world.traced_outputs().current(),
                                   {call.from, sim::EventMark::On::kReply, call.id}};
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
