// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of CoordCluster that ends a run: it collects the facts, and asks for a diagnosis.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "coord/program.h"
#include "labgob/labgob.h"
#include "report/known_failure.h"
#include "tests/cluster/shown.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"
#include "tests/coord/steps.h"
#include "tests/coord/tree_text.h"
#include "tests/coord/watch_history.h"

namespace tests {

void CoordCluster::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation) {
  sim::Fail(rule, std::move(message), std::move(explanation));
}

void CoordCluster::Fail(sim::Verdict verdict, std::string message) {
  sim::Fail(verdict, std::move(message));
}

// A server may crash because the sender has built a wrong request.
std::optional<sim::Diagnosis> CoordCluster::DiagnoseCrash(const sim::Failure& failure,
                                                          std::optional<sim::NodeId> node) const {
  if (failure.verdict != sim::Verdict::kCrash || !node.has_value()) return std::nullopt;
  return DescribeOpenRequests(journal_, *node);
}

void CoordCluster::FailWithDiagnosis(const sim::Rule& rule, std::string message,
                                     const Diagnose& diagnose, sim::Explanation explanation) {
  // A diagnosis may read the tree, and other clients may fail meanwhile.
  if (std::exchange(is_failing_, true)) sim::SleepFor(kLongerThanAnyRun);
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  const sim::KnownFailure known(failure);
  const bool is_late = rule.verdict == sim::Verdict::kLiveness;
  failure.diagnosis = diagnose({journal_, calls_, NodeOf(0)});
  if (is_late) AddRecentCalls(journal_, 0, all_servers() - 1, &failure.diagnosis);
  servers_.AddFacts(is_late, &failure.diagnosis);
  sim::Fail(std::move(failure));
}

std::optional<std::vector<coord::Answer>> CoordCluster::Probe(
    const std::vector<coord::Operation>& operations, std::optional<int> server) {
  constexpr absl::Duration kPatience = absl::Seconds(5);
  ConnectClient(reader(), server.has_value() ? std::vector{*server} : AllServers());
  const auto bytes = servers_.network().Ask(
      NodeOf(reader()), "Judge.Operate",
      labgob::Encode(coord::OperateArgs{.operations = operations}), kPatience);
  auto reply = labgob::Decode<coord::OperateReply>(bytes.value_or(""));
  if (!reply.ok() || reply->answers.size() != operations.size()) return std::nullopt;
  return std::move(reply->answers);
}

void CoordCluster::FailForLateness(const TreeCall& call) {
  const sim::Nanos now = servers_.world().now();
  const auto waited = absl::Trunc(absl::Nanoseconds(now - call.call_ns), absl::Milliseconds(100));
  FailWithDiagnosis(
      coord_rules::kProgress,
      absl::StrFormat("client %d's %s has not returned after %s, though a majority of the servers "
                      "is up and connected",
                      call.client, CallsText(call.operations), shown::Duration(waited)),
      [&](const auto& run) { return DescribeLateWork(journal_, run.WorkOf(call), std::nullopt); });
}

void CoordCluster::FailForOpenClose(int client) {
  FailWithDiagnosis(
      coord_rules::kProgress,
      absl::StrFormat("client %d's Close() has not returned after %s, though all servers are up "
                      "and connected",
                      client, coord_rules::kProgress.Shown()),
      coord_diagnosis::OfClients({client}));
}

void CoordCluster::FailForHistory(const TreeReport& report) {
  accused_ = report;
  // Before the stages of sessions and watches, such an answer is simply not the tree's.
  FailWithDiagnosis(sim::IsOfLaterStage(*report.rule) ? coord_rules::kAnswers : *report.rule,
                    report.finding.sentence,
                    [&](const coord_diagnosis::Evidence& run) {
                      std::vector<ClientWork> witness;
                      for (const size_t call : report.witness)
                        witness.push_back(run.WorkOf(calls_.at(call)));
                      return DescribeWork(journal_, witness);
                    },
                    {.advice = report.finding.more});
}

void CoordCluster::CheckHistory() {
  FindEnds();
  TreeReport report = CheckTree(calls_, ended_);
  if (report.rule == nullptr) return;
  // The unknown change may be the end of a session whose client has not asked since.
  if (report.has_unknown_change && options_.session_timeout < kLongerThanAnyRun) {
    for (int client = 0; client < reader(); ++client) {
      if (!ended_.contains(client)) Do(client, coord::Sync());
    }
    if (TreeReport told = CheckTree(calls_, ended_); told.rule != nullptr) report = std::move(told);
  }
  FailForHistory(report);
}

void CoordCluster::CheckPauses() {
  PauseBudget budget(coord_rules::kPauses);
  for (sim::NodeId node = 0; node <= NodeOf(reader()); ++node) budget.Begin(node);
  pauses_ = &budget;
  sim::SleepFor(coord_rules::kPauses.time(1));
  pauses_ = nullptr;
}

void CoordCluster::CheckPause(const labrpc::Call& call) {
  if (pauses_ == nullptr || !IsOfService(call)) return;
  if (pauses_->Spend(call, machines_.world().now())) return;
  Fail(coord_rules::kPauses,
       absl::StrFormat("the %s on n%d has called %s of n%d more than %d times without a pause, "
                       "while no server leads",
                       call.from < all_servers() ? "server" : "clerk", call.from,
                       shown::Name(call.method), call.to, coord_rules::kPauses.count()),
       {.advice = "Let it sleep after each round through the servers."});
}

void CoordCluster::CheckEvents(size_t call) {
  if (options_.only_locks) return;  // the judge does not see the lock's own operations
  if (const std::optional<TreeReport> report = FindImpossibleEvent(calls_, call)) {
    FailForHistory(*report);
  }
}

}  // namespace tests
