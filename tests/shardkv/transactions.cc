// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/transactions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "linearizability/kv_model.h"
#include "linearizability/transactions/transaction_check.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "sim/world/overtime.h"
#include "tests/cluster/history_picture.h"
#include "tests/cluster/shown.h"
#include "tests/harness/plural.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using linearizability::TransactionHistory;
using linearizability::TransactionModel;
using linearizability::TransactionOperation;
using linearizability::TransactionStep;
using shardkv::Outcome;
using shardkv::Step;
using sim::Verdict;

// While no server is faulty. Clients that disturb each other try again, after pauses.
constexpr absl::Duration kLongest = shardkv_rules::kTransactionProgress.time();

constexpr sim::Nanos kCallDelay = 1;
// Some short histories need a search. The picture of a run must not take long for that.
constexpr uint64_t kMostStepsForPicture = 100'000;

static_assert(static_cast<int>(Step::Kind::kCheck) ==
              static_cast<int>(TransactionStep::Kind::kCheck));

}  // namespace

Transactions::Transactions(ShardCluster& cluster)
    : cluster_(cluster), world_(cluster.controller().world()) {
  world_.SetLastRows([history = history_](viewer::Recording& recording) {
    const linearizability::Report report = linearizability::CheckTransactions(
        *history, {.max_explain_steps = kMostStepsForPicture, .wants_order = true});
    RecordOrder(report, recording);
  });
}

// ---- One transaction. ----

size_t Transactions::Add(int client, const Steps& steps, bool is_transaction) {
  // A client begins at the very moment at which its last transaction returns. Those two must not
  // count as concurrent, and no message is as fast as this.
  TransactionOperation operation{.client = client, .call_ns = world_.now() + kCallDelay};
  for (const Step& step : steps) {
    operation.input.steps.push_back(
        {static_cast<TransactionStep::Kind>(step.kind), step.key, step.value});
  }
  const std::string call = TransactionModel().Call(operation.input);
  const sim::NodeId node = cluster_.NodeOf(client);
  world_.trace().Record(world_.now(), node, sim::Topic::kCmnd, {client}, call,
                        [&] { return absl::StrCat("client ", client, ": ", call); });
  if (viewer::Recording* recording = world_.recording()) {
    recording->Began(node, call, std::ssize(*history_));
    if (steps.size() == 1) recording->Operands(node, steps[0].key, steps[0].value);
  }
  cluster_.BeginSteps(client, steps, is_transaction);
  if (!is_transaction) plain_.insert(history_->size());
  history_->push_back(std::move(operation));
  return history_->size() - 1;
}

void Transactions::Ended(size_t number, const Outcome& outcome) {
  TransactionOperation& operation = (*history_)[number];
  operation.return_ns = world_.now();
  cluster_.EndSteps(static_cast<int>(operation.client), outcome.refused_by.has_value());
  operation.output.seen = outcome.seen;
  if (outcome.refused_by) operation.output.refused_by = static_cast<size_t>(*outcome.refused_by);
  const std::string call = TransactionModel().Call(operation.input);
  const std::string result = TransactionModel().Result(operation.input, operation.output);
  const sim::NodeId node = cluster_.NodeOf(static_cast<int>(operation.client));
  world_.trace().Record(world_.now(), node, sim::Topic::kCmnd, {operation.client, 1}, result, [&] {
    return absl::StrCat("client ", operation.client, ": ", call, " ", result);
  });
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  recording->Returned(node, call, result);
  if (operation.input.steps.size() == 1 && !outcome.seen.empty())
    recording->Operands(node, operation.input.steps[0].key, outcome.seen[0]);
}

std::optional<Outcome> Transactions::Await(size_t number, absl::Duration limit) {
  const auto client = static_cast<int>((*history_)[number].client);
  shardkv::TransactionArgs args;
  for (const TransactionStep& step : (*history_)[number].input.steps) {
    args.steps.push_back({static_cast<Step::Kind>(step.kind), step.key, step.value});
  }
  const int64_t before = cluster_.network().sent(cluster_.NodeOf(client));
  const auto answer = cluster_.network().Ask(cluster_.NodeOf(client), "Judge.Transact",
                                             labgob::Encode(args), limit);
  if (!answer.has_value()) return std::nullopt;
  const auto outcome = labgob::Decode<Outcome>(*answer);
  if (!outcome.ok()) {
    Fail(sim::run_rules::kGivenReports,
         absl::StrFormat("client %d's report cannot be decoded (%s)", client,
                         outcome.status().message()),
         {.advice = "Only the given shardkv/program.cc may send reports to the tests."});
  }
  if (cluster_.network().sent(cluster_.NodeOf(client)) == before) {
    Fail(kvraft_rules::kClerkCalls,
         absl::StrFormat("client %d's transaction returned, but its clerk sent no RPC for it "
                         "(ShardClerk::Transact)",
                         client));
  }
  CheckShape(number, *outcome);
  Ended(number, *outcome);
  return *outcome;
}

void Transactions::CheckShape(size_t number, const Outcome& outcome) {
  const TransactionOperation& operation = (*history_)[number];
  const std::vector<TransactionStep>& steps = operation.input.steps;
  const std::string call = TransactionModel().Call(operation.input);
  const auto fail = [&](std::string message, sim::Explanation explanation) {
    cluster_.Fail(shardkv_rules::kOutcome, std::move(message),
                  cluster_.DiagnoseResults({WorkOf(number)}), std::move(explanation));
  };
  if (outcome.refused_by.has_value()) {
    const int64_t place = *outcome.refused_by;
    const bool is_check = place >= 0 && place < std::ssize(steps) &&
                          steps[static_cast<size_t>(place)].kind == TransactionStep::Kind::kCheck;
    if (is_check && outcome.seen.size() == 1) return;
    fail(absl::StrFormat("client %d's transaction %s was rejected by step %d with %s",
                         operation.client, call, place, Counted(outcome.seen.size(), "value")),
         {.advice = "Expected a kCheck step and exactly one value, that of its key."});
  }
  const auto gets = std::ranges::count(steps, TransactionStep::Kind::kGet, &TransactionStep::kind);
  if (std::ssize(outcome.seen) == gets) return;
  fail(absl::StrFormat("client %d's transaction %s returned %s, but it has %s", operation.client,
                       call, Counted(outcome.seen.size(), "value"), Counted(gets, "kGet")),
       {.advice = "Expected one value per kGet."});
}

std::optional<Outcome> Transactions::Try(int client, const Steps& steps) {
  return Await(Add(client, steps), kLongerThanAnyRun);
}

Outcome Transactions::Run(int client, const Steps& steps) {
  const size_t number = Add(client, steps);
  std::optional<Outcome> outcome = Await(number, kLongest);
  if (!outcome.has_value())
    FailForLateness(shardkv_rules::kTransactionProgress, number,
                    "the groups that it needs are up and connected");
  return *std::move(outcome);
}

void Transactions::RunAlone(int client, const Steps& steps) {
  const TransactionModel model;
  TransactionModel::State state;
  for (const TransactionOperation& earlier : *history_) {
    state = model.Step(state, earlier.input, nullptr).value_or(state);
  }
  Run(client, steps);
  const TransactionOperation& done = history_->back();
  if (model.Step(state, done.input, &done.output)) return;
  std::set<std::string> texts;
  for (const Step& step : steps) {
    texts.insert(absl::StrCat(linearizability::Quoted(step.key), " was ",
                              linearizability::Quoted(state[step.key])));
  }
  sim::Watch([&] {
    if (viewer::Recording* recording = world_.recording())
      recording->Accuse(std::ssize(*history_) - 1, {history_->size() - 1});
    cluster_.Fail(shardkv_rules::kSerializable, linearizability::Describe(model, done),
                  cluster_.DiagnoseResults({WorkOf(history_->size() - 1)}),
                  {.advice = absl::StrCat("That is wrong: before the transaction, ",
                                          absl::StrJoin(texts, ", "), ".")});
  });
}

void Transactions::Operate(int client, const Step& step) {
  const size_t number = Add(client, {step}, false);
  const kvraft::OperateArgs args{
      .kind = static_cast<OperationKind>(step.kind), .key = step.key, .value = step.value};
  const auto answer = cluster_.network().Ask(cluster_.NodeOf(client), "Judge.Operate",
                                             labgob::Encode(args), kLongerThanAnyRun);
  if (!answer.has_value()) return;
  const auto reply = labgob::Decode<kvraft::OperateReply>(*answer);
  Outcome read;
  if (!step.writes()) read.seen = {reply.ok() ? reply->value : ""};
  Ended(number, read);
}

void Transactions::FailForLateness(const sim::Rule& rule, size_t number, std::string_view because) {
  const ClientWork late = WorkOf(number);
  const std::string message =
      absl::StrFormat("%s did not return within %s, although %s", late.name,
                      shown::Duration(absl::Nanoseconds(world_.now() - late.began)), because);
  const std::vector<TransactionStep>& steps = (*history_)[number].input.steps;
  cluster_.Fail(rule, message,
                cluster_.DiagnoseLateness(late, steps.empty() ? "" : steps.front().key));
}

ClientWork Transactions::WorkOf(size_t number) const {
  const TransactionOperation& operation = (*history_)[number];
  return {absl::StrCat("client ", operation.client, "'s ",
                       plain_.contains(number) ? "operation " : "transaction ",
                       TransactionModel().Call(operation.input)),
          cluster_.NodeOf(static_cast<int>(operation.client)), operation.call_ns,
          operation.return_ns.value_or(sim::kNever)};
}

void Transactions::StartOperations(int client, const Steps& steps) {
  sim::Go(absl::StrCat("client ", client), [this, client, steps] {
    for (const Step& step : steps) Operate(client, step);
  });
}

void Transactions::StartSingleSteps(int client, const Steps& steps) {
  sim::Go(absl::StrCat("client ", client), [this, client, steps] {
    for (const Step& step : steps) Try(client, {step});
  });
}

void Transactions::Start(int client, const Steps& steps) {
  const size_t number = Add(client, steps);
  sim::Go(absl::StrCat("client ", client), [this, number] { Await(number, kLongerThanAnyRun); });
}

size_t Transactions::LastOf(int client) const {
  size_t last = history_->size() - 1;
  while ((*history_)[last].client != client) --last;
  return last;
}

void Transactions::AwaitClient(int client, std::string_view because, const sim::Rule& rule) {
  const absl::Time end = sim::Now() + rule.time();
  while (!HasReturned(client) && sim::Now() < end) SleepMillis(5);
  if (!HasReturned(client)) FailForLateness(rule, LastOf(client), because);
}

// ---- Many of them. ----

void Transactions::Begin(int first_client, int clients, std::function<void(int client)> work) {
  for (int client = first_client; client < first_client + clients; ++client) {
    workers_.insert(client);
    ++working_;
    sim::Go(absl::StrCat("client ", client), [this, client, work] {
      while (!is_ending_) work(client);
      --working_;
    });
  }
}

void Transactions::End(absl::Duration limit, std::string_view because, const sim::Rule& rule) {
  is_ending_ = true;
  const absl::Time end = sim::Now() + limit;
  while (working_ > 0 && sim::Now() < end) SleepMillis(5);
  if (working_ == 0) return;
  // Of each client only the last transaction may be open.
  std::optional<size_t> oldest;
  for (size_t i = history_->size(); i > 0; --i) {
    if (workers_.erase((*history_)[i - 1].client) > 0 && (*history_)[i - 1].is_open())
      oldest = i - 1;
  }
  FailForLateness(rule, oldest.value_or(0), because);
}

void Transactions::CheckAll(int client) {
  std::set<std::string> keys;
  for (const TransactionOperation& operation : *history_) {
    for (const TransactionStep& step : operation.input.steps) keys.insert(step.key);
  }
  Steps reads;
  for (const std::string& key : keys) reads.push_back(Get(key));
  if (reads.empty()) return;
  Run(client, reads);
  if (cluster_.RestartOnSomeSeeds()) Run(client, reads);
  CheckHistory();
}

void Transactions::CheckHistory() {
  const linearizability::Report report = linearizability::CheckTransactions(*history_);
  if (report.verdict == linearizability::Verdict::kLegal) return;
  if (report.verdict == linearizability::Verdict::kUnknown) {
    Fail(Verdict::kFrameworkFault,
         "it is unknown whether the history is serializable: " + report.explanation);
  }
  // The check for the picture has a smaller budget, and might find another witness.
  if (viewer::Recording* recording = world_.recording())
    RecordOrder(linearizability::CheckTransactions(*history_, {.wants_order = true}), *recording);
  std::vector<ClientWork> witness;
  for (const size_t number : report.witness) witness.push_back(WorkOf(number));
  cluster_.Fail(shardkv_rules::kSerializable, report.finding.sentence,
                cluster_.DiagnoseResults(witness),
                {.advice = report.finding.more, .listing = report.finding.listing});
}

}  // namespace tests
