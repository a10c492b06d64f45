// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_clients.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "linearizability/kv/kv_check.h"
#include "report/known_failure.h"
#include "report/viewer/recording.h"
#include "sim/check.h"
#include "sim/rules.h"
#include "sim/world/occasions.h"
#include "sim/world/overtime.h"
#include "tests/cluster/history_picture.h"
#include "tests/cluster/shown.h"
#include "tests/kvraft/diagnosis/wrong_result.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

using linearizability::KvInput;
using linearizability::KvOperation;
using sim::Verdict;

// The time limit of an operation while no server is faulty. It allows for several elections, and
// for a clerk that tries every server in between.
constexpr absl::Duration kLongestOperation = kvraft_rules::kProgress.time();

// The kinds of operations are the same on the border and in the history.
KvInput::Kind KindOf(OperationKind kind) { return static_cast<KvInput::Kind>(kind); }
OperationKind KindOf(KvInput::Kind kind) { return static_cast<OperationKind>(kind); }
static_assert(static_cast<int>(OperationKind::kAppend) == static_cast<int>(KvInput::Kind::kAppend));
static_assert(static_cast<int>(OperationKind::kPut) == static_cast<int>(KvInput::Kind::kPut));

bool MayHaveCommitted(const std::vector<const Cluster*>& clusters) {
  return std::ranges::any_of(
      clusters, [](const Cluster* servers) { return servers->MayBeCommittedThrough() > 0; });
}

void RecordKvOrder(const linearizability::KvHistory& history, viewer::Recording& recording) {
  RecordOrder(linearizability::CheckKv(history, {.wants_order = true}), recording);
}

// A witness is minimal. If two Gets contradict each other, it lacks the write that their explanation names.
std::vector<size_t> NamedIn(const linearizability::Report& report) {
  std::set<size_t> named(report.witness.begin(), report.witness.end());
  named.insert(report.finding.other_writes.begin(), report.finding.other_writes.end());
  return {named.begin(), named.end()};
}

}  // namespace

void KvClients::BeginHistory() {
  world().SetLastRows([this](viewer::Recording& recording) { RecordKvOrder(history_, recording); });
  for (int client = 0; client < clients(); ++client) {
    if (viewer::Recording* recording = world().recording()) {
      recording->AddClient(NodeOf(client), client);
    }
    world().evidence().SetName(NodeOf(client), absl::StrCat("client ", client));
    NewClerk(client);
  }
}

KvClients::~KvClients() {
  SIM_CHECK(history_ended_, "the test ended without checking its clients' history");
}

void KvClients::EndHistory() {
  CheckHistory();
  history_ended_ = true;
  world().stats()["operations"] = static_cast<int64_t>(history_.size());
  world().SetLastRows([history = std::move(history_)](viewer::Recording& recording) {
    RecordKvOrder(history, recording);
  });
}

std::string KvClients::NewText(size_t size) {
  std::string text = absl::StrCat("x", ++texts_made_);
  if (text.size() + 1 < size) text.resize(size - 1, 'z');
  return text + "y";
}

void KvClients::NewClerk(int client) {
  const sim::NodeId node = NodeOf(client);
  world().Crash(node);
  network().NodeCrashed(node);
  BootClerk(client);
}

void KvClients::Record(size_t index) {
  const KvOperation& operation = history_[index];
  RecordOperation(world(), NodeOf(static_cast<int>(operation.client)), linearizability::KvModel(),
                  operation, index,
                  operation.is_open() ? operation.input.value : operation.output.value);
}

size_t KvClients::Call(int client, OperationKind kind, const std::string& key,
                       const std::string& value) {
  history_.push_back({.client = client,
                      .input = {.kind = KindOf(kind), .key = key, .value = value},
                      .output = {},
                      .call_ns = world().now()});
  Record(history_.size() - 1);
  calls_before_[static_cast<size_t>(client)] = network().sent(NodeOf(client));
  Begins(client);
  return history_.size() - 1;
}

std::optional<std::string> KvClients::Await(size_t operation, absl::Duration limit) {
  const int client = static_cast<int>(history_[operation].client);
  const KvInput& input = history_[operation].input;
  const kvraft::OperateArgs args{
      .kind = KindOf(input.kind), .key = input.key, .value = input.value};
  const auto answer = network().Ask(NodeOf(client), "Judge.Operate", labgob::Encode(args), limit);
  if (!answer.has_value()) return std::nullopt;
  auto reply = labgob::Decode<kvraft::OperateReply>(*answer);
  if (!reply.ok()) {
    Fail(sim::run_rules::kGivenReports,
         absl::StrFormat("client %d's report cannot be decoded (%s)", client,
                         reply.status().message()),
         {.advice =
              absl::StrFormat("Only the given %s may send reports to the tests.", words_.program)});
  }
  CheckClerkCalls(operation);
  KvOperation& done = history_[operation];
  done.output.value = reply->value;
  done.return_ns = world().now();
  saved_bytes_ = 0;
  Record(operation);
  Returns(client, done.input.key);
  CheckReplicated(operation);
  return std::move(reply->value);
}

std::string KvClients::AwaitNow(size_t operation) {
  std::optional<std::string> value = Await(operation, kLongestOperation);
  if (!value.has_value()) {
    FailForLateness(kvraft_rules::kProgress, operation,
                    "a majority of the servers is up and connected");
  }
  return *std::move(value);
}

void KvClients::CheckClerkCalls(size_t operation) {
  const KvOperation& done = history_[operation];
  const int client = static_cast<int>(done.client);
  if (network().sent(NodeOf(client)) > calls_before_[static_cast<size_t>(client)]) return;
  std::string message = absl::StrFormat("client %d's %s returned, but its clerk sent no RPC for it",
                                        client, linearizability::KvModel().Call(done.input));
  sim::Explanation explanation;
  if (network().sent(NodeOf(client)) == 0) {
    explanation.advice = absl::StrFormat(
        "Write the clerk first (%s): it tries each server in turn until one reports success. Then "
        "write the service (%s).",
        words_.clerk, words_.server);
  }
  Fail(kvraft_rules::kClerkCalls, std::move(message), std::move(explanation));
}

void KvClients::CheckReplicated(size_t operation) {
  const KvOperation& done = history_[operation];
  if (done.input.kind == KvInput::Kind::kGet) return;
  // An entry may have another form for kUnusualBytes, which begin with a zero.
  const std::string text = done.input.value.substr(0, done.input.value.find('\0'));
  const std::vector<const Cluster*> clusters = CarriedOutBy(static_cast<int>(done.client));
  sim::CountOccasion(kvraft_rules::kUsesLog, /*is_done=*/MayHaveCommitted(clusters));
  claims_.Add(clusters, text, [this, operation] { FailForLostWrite(operation); });
}

void KvClients::FailForLostWrite(size_t operation) {
  const KvOperation& done = history_[operation];
  const bool uses_log =
      std::ranges::any_of(CarriedOutBy(static_cast<int>(done.client)),
                          [](const Cluster* servers) { return servers->last_committed() > 0; });
  FailFor(uses_log ? kvraft_rules::kWriteCommitted : kvraft_rules::kUsesLog, operation,
          absl::StrFormat("client %d's %s returned at %.3f s, but no committed log entry contained "
                          "its value: a crash would lose it",
                          done.client, linearizability::KvModel().Call(done.input),
                          static_cast<double>(done.return_ns.value_or(0)) / 1e9));
}

void KvClients::FailForReturn(const Pending& pending, std::string_view though,
                              sim::Explanation explanation) {
  FailForReturn(pending, though, kvraft_rules::kNeedsMajority, std::move(explanation));
}

void KvClients::FailForReturn(const Pending& pending, std::string_view though,
                              const sim::Rule& rule, sim::Explanation explanation) {
  const KvOperation& done = history_[pending.operation];
  const linearizability::KvModel model;
  FailFor(rule, pending.operation,
          absl::StrFormat("client %d's %s %s at %.3f s, though %s", done.client,
                          model.Call(done.input), model.Result(done.input, done.output),
                          static_cast<double>(done.return_ns.value_or(0)) / 1e9, though),
          std::move(explanation));
}

void KvClients::FailFor(const sim::Rule& rule, size_t operation, std::string message,
                        sim::Explanation explanation) {
  if (viewer::Recording* recording = world().recording())
    recording->Suspect(static_cast<int64_t>(operation));
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.is_about_operation = true;
  FailWith(std::move(failure), {operation});
}

void KvClients::FailForValue(const sim::Rule& rule, std::string message, const std::string& written,
                             sim::Explanation explanation) {
  std::vector<size_t> named;
  for (size_t i = 0; i < history_.size(); ++i) {
    const KvInput& input = history_[i].input;
    const bool is_named_write =
        !written.empty() && input.value == written && input.key == history_.back().input.key;
    if (is_named_write || i + 1 == history_.size()) named.push_back(i);
  }
  if (viewer::Recording* recording = world().recording())
    recording->Accuse(std::ssize(history_) - 1, named);
  FailWith(sim::FailureOf(rule, std::move(message), std::move(explanation)), named);
}

ClientWork KvClients::WorkOf(size_t number) const {
  const KvOperation& operation = history_[number];
  const bool has_read = operation.input.kind == KvInput::Kind::kGet && !operation.is_open();
  return {absl::StrCat("client ", operation.client, "'s ",
                       linearizability::KvModel().Call(operation.input)),
          NodeOf(static_cast<int>(operation.client)),
          operation.call_ns,
          operation.return_ns.value_or(sim::kNever),
          operation.input.key,
          operation.input.value,
          has_read ? std::optional(operation.output.value) : std::nullopt};
}

std::vector<ClientWork> KvClients::WorkSince(sim::Nanos began) const {
  std::vector<ClientWork> work;
  for (size_t operation = 0; operation < history_.size(); ++operation) {
    if (history_[operation].call_ns >= began) work.push_back(WorkOf(operation));
  }
  return work;
}

void KvClients::FailWith(sim::Failure failure, const std::vector<size_t>& operations) {
  std::vector<ClientWork> work;
  for (const size_t operation : operations) work.push_back(WorkOf(operation));
  // Of many operations, only the conflicting ones or the last one matter. The story has the others.
  if (work.size() > 3) {
    const std::optional<service::WrongResult> wrong = service::FindContradiction(work);
    work = wrong.has_value() ? std::vector{wrong->write, wrong->read} : std::vector{work.back()};
  }
  failure.diagnosis = DiagnoseResults(work);
  sim::Fail(std::move(failure));
}

void KvClients::FailForLateness(const sim::Rule& rule, size_t operation, std::string_view because,
                                sim::Explanation explanation) {
  const KvOperation& late = history_[operation];
  const auto waited = absl::Nanoseconds(world().now() - late.call_ns);
  std::string message = absl::StrFormat("client %d's %s did not return within %s, although %s",
                                        late.client, linearizability::KvModel().Call(late.input),
                                        shown::Duration(waited), because);
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  const sim::KnownFailure known(failure);
  failure.diagnosis = DiagnoseLateness(WorkOf(operation), late.input.key);
  sim::Fail(std::move(failure));
}

void KvClients::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation) {
  sim::Fail(rule, std::move(message), std::move(explanation));
}

void KvClients::Fail(Verdict verdict, std::string message) {
  sim::Fail(verdict, std::move(message));
}

std::optional<std::string> KvClients::Operate(int client, OperationKind kind,
                                              const std::string& key, const std::string& value) {
  return Await(Call(client, kind, key, value), kLongerThanAnyRun);
}

std::shared_ptr<const KvClients::Pending> KvClients::Begin(int client, OperationKind kind,
                                                           const std::string& key,
                                                           const std::string& value) {
  auto pending = std::make_shared<Pending>();
  pending->operation = Call(client, kind, key, value);
  sim::Go(absl::StrCat("client ", client), [this, pending] {
    std::optional<std::string> got = Await(pending->operation, kLongerThanAnyRun);
    if (!got.has_value()) return;
    pending->value = *std::move(got);
    pending->done = true;
  });
  return pending;
}

void KvClients::AwaitDone(const Pending& pending, absl::Duration limit, std::string_view because,
                          const sim::Rule& rule, sim::Explanation explanation) {
  if (AwaitProgress(
          limit, [&pending] { return pending.done; }, /*pause_millis=*/1))
    return;
  FailForLateness(rule, pending.operation, because, std::move(explanation));
}

bool KvClients::AwaitProgress(absl::Duration limit, const std::function<bool()>& is_done,
                              int64_t pause_millis) {
  constexpr int64_t kMostBytes = kvraft_rules::kProgress.count(1) << 20;
  saved_bytes_ = 0;
  const absl::Time end = sim::Now() + limit;
  while (!is_done() && sim::Now() < end) {
    if (saved_bytes_ > kMostBytes) {
      world().notes().push_back(absl::StrFormat(
          "The test stopped waiting: the servers saved %s MiB, and no operation returned.",
          kvraft_rules::kProgress.Shown(1)));
      return false;
    }
    SleepMillis(pause_millis);
  }
  return is_done();
}

void KvClients::FailForOpen(std::string_view because, const sim::Rule& rule,
                            sim::Explanation explanation) {
  // An earlier operation of a client is open only if its clerk has crashed.
  std::map<int64_t, size_t> last;
  for (size_t i = 0; i < history_.size(); ++i) last[history_[i].client] = i;
  size_t oldest = history_.size();
  for (const auto& [client, i] : last) {
    if (history_[i].is_open()) oldest = std::min(oldest, i);
  }
  SIM_CHECK(oldest < history_.size(), "no operation is pending");
  FailForLateness(rule, oldest, because, std::move(explanation));
}

std::string KvClients::Get(int client, const std::string& key) {
  return AwaitNow(Call(client, OperationKind::kGet, key, ""));
}

void KvClients::Put(int client, const std::string& key, const std::string& value) {
  AwaitNow(Call(client, OperationKind::kPut, key, value));
}

void KvClients::Append(int client, const std::string& key, const std::string& value) {
  AwaitNow(Call(client, OperationKind::kAppend, key, value));
}

void KvClients::CheckValue(int client, const std::string& key, const std::string& wanted) {
  const std::string got = Get(client, key);
  if (got == wanted) return;
  sim::Watch([&] {
    CheckHistory();  // explains an illegal history better
    FailForValue(kvraft_rules::kLinearizable,
                 absl::StrFormat("client %d's Get(%s) returned %s", client,
                                 linearizability::Quoted(key), linearizability::Quoted(got)),
                 /*written=*/"",
                 {.advice = absl::StrFormat("Expected %s.", linearizability::Quoted(wanted))});
  });
}

void KvClients::ReadAllKeys(int client) {
  std::set<std::string> keys;
  for (const KvOperation& operation : history_) keys.insert(operation.input.key);
  for (const std::string& key : keys) Get(client, key);
}

std::string KvClients::DescribeEntries(const std::vector<size_t>& operations) {
  constexpr size_t kMostOperations = 5;
  if (operations.size() > kMostOperations) return "";
  std::string text;
  std::set<std::string> described = {""};
  for (const size_t operation : operations) {
    const KvInput& input = history_[operation].input;
    // A value that is also a key would be found in the entry of a Get.
    const auto is_key = [&input](const KvOperation& it) { return it.input.key == input.value; };
    if (std::ranges::any_of(history_, is_key) || !described.insert(input.value).second) continue;
    for (const Cluster* servers : CarriedOutBy(static_cast<int>(history_[operation].client))) {
      const std::vector<std::string> entries = servers->EntriesWith(input.value);
      if (entries.empty()) continue;
      absl::StrAppendFormat(&text, " The log%s%s has %s at %s (term/index).",
                            servers->name().empty() ? "" : " of ", servers->name(),
                            linearizability::Quoted(input.value), absl::StrJoin(entries, ", "));
    }
  }
  return text;
}

void KvClients::FailForHistory(const linearizability::Report& report) {
  sim::Failure failure =
      sim::FailureOf(kvraft_rules::kLinearizable, report.finding.sentence,
                     {.advice = report.finding.more, .listing = report.finding.listing});
  failure.explanation.Advise(
      "So the history is not linearizable: no sequential order of the operations explains it." +
      DescribeEntries(report.witness));
  const std::vector<size_t> named = NamedIn(report);
  viewer::Recording* const recording = world().recording();
  if (recording != nullptr && named.size() > report.witness.size()) {
    RecordKvOrder(history_, *recording);  // first, because the exercises need its culprit
    recording->Accuse(/*culprit=*/-1, named);
  }
  FailWith(std::move(failure), named);
}

void KvClients::CheckHistory() {
  claims_.Check();
  const linearizability::Report report = linearizability::CheckKv(history_);
  switch (report.verdict) {
    case linearizability::Verdict::kLegal:
      return;
    case linearizability::Verdict::kIllegal:
      FailForHistory(report);
    case linearizability::Verdict::kUnknown:
      Fail(Verdict::kFrameworkFault,
           absl::StrFormat("it is unknown whether the history is linearizable: %s; the check "
                           "always decides if tests write only values from NewText()",
                           report.explanation));
  }
}

}  // namespace tests
