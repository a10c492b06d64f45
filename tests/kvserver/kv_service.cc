// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/kv_service.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "linearizability/check.h"
#include "linearizability/kv_model.h"
#include "report/viewer/recording.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "sim/world/overtime.h"
#include "tests/harness/registry.h"
#include "tests/kvserver/guesses.h"
#include "tests/kvserver/rules.h"

namespace tests {
namespace {

using linearizability::Quoted;
using linearizability::VersionedKvInput;
using linearizability::VersionedKvModel;
using sim::Verdict;

constexpr sim::NodeId kServer = 0;
// Far longer than any operation needs, also if the clerk pauses after each lost message, and if all
// other clients get the lock first.
constexpr absl::Duration kLongestOperation = kvserver_rules::kProgress.time();
constexpr absl::Duration kLongestWork = kvserver_rules::kProgress.time(1);
// A few calls on a good network take less time. A client that returns sooner has not waited.
constexpr absl::Duration kShortestWait = absl::Milliseconds(10);

bool IsPutOf(int client, const labrpc::Call& call) {
  return call.from == KvService::NodeOf(client) && absl::EndsWith(call.method, ".Put");
}

const char* ErrorName(KvService::Outcome outcome) {
  switch (outcome) {
    case KvService::Outcome::kOk:
      return "kOk";
    case KvService::Outcome::kNoKey:
      return "kNoKey";
    case KvService::Outcome::kVersion:
      return "kVersion";
    case KvService::Outcome::kMaybe:
      return "kMaybe";
  }
  return "an unknown error";
}

std::string DescribeGet(const KvService::Result& result) {
  if (result.outcome != KvService::Outcome::kOk) return ErrorName(result.outcome);
  return absl::StrCat(Quoted(result.value), ", version ", result.version);
}

static_assert(static_cast<int>(kvserver::Error::kMaybe) ==
              static_cast<int>(KvService::Outcome::kMaybe));

}  // namespace

KvService::KvService(sim::World& world, const Options& options)
    : world_(world),
      clients_(options.clients),
      machines_(world, 1 + options.clients),
      log_(world),
      situations_(options.clients),
      answers_(Index(options.clients)),
      puts_sent_(Index(options.clients)),
      last_puts_(Index(options.clients)) {
  sim::AddGuesses(kvserver_guesses::kOfRules);
  machines_.Add({.first = kServer, .count = 1});
  machines_.SetWatch([this](const labrpc::Call& call) {
    const int client = call.from - NodeOf(0);
    if (client < 0) return;
    log_.Observe(call);
    situations_.Observe(client, call, IsPutOf(client, call), world_.now());
    if (call.state == Message::kReplied) ++answers_[Index(client)];
    if (call.state == Message::kRequestSent && IsPutOf(client, call)) {
      ++puts_sent_[Index(client)];
      last_puts_[Index(client)] = call;
    }
  });
  world.stats()["servers"] = 1;
  network().SetReliable(options.reliable);
  if (viewer::Recording* recording = world.recording()) {
    recording->Add("group", "", kServer, 1);
    for (int client = 0; client < clients_; ++client) {
      recording->AddClient(NodeOf(client), client);
    }
  }
  for (sim::NodeId node = 0; node < world.node_count(); ++node) world.Boot(node, 1, "");
}

std::string KvService::NewText() { return absl::StrCat("x", ++texts_made_); }

void KvService::EachClient(const std::function<void(int client)>& work) {
  int working = clients_;
  for (int client = 0; client < clients_; ++client) {
    sim::Go(absl::StrCat("client ", client), [&, client] {
      work(client);
      --working;
    });
  }
  const absl::Time end = sim::Now() + kLongestWork;
  while (working > 0 && sim::Now() < end) sim::SleepFor(absl::Milliseconds(1));
  if (working == 0) return;
  sim::Fail(kvserver_rules::kProgress,
            absl::StrFormat("%d of %d clients had not finished after %s", working, clients_,
                            absl::FormatDuration(kLongestWork)));
}

// ---- Operations. ----

kvserver::OperateReply KvService::Operate(int client, const kvserver::OperateArgs& args,
                                          const std::string& name) {
  const int64_t answers_before = answers_[Index(client)];
  const int64_t puts_before = puts_sent_[Index(client)];
  Log(client, name);
  const size_t number = work_.size();
  work_.push_back({absl::StrCat("client ", client, "'s ", name), NodeOf(client), world_.now()});
  situations_.Begins(client, args, world_.now());
  const uint64_t put_before = LastPut(client).id;
  if (viewer::Recording* recording = world_.recording()) {
    recording->Began(NodeOf(client), name, -1);
    recording->Operands(NodeOf(client), args.key, args.value);
  }
  const std::optional<std::string> bytes =
      network().Ask(NodeOf(client), "Judge.Operate", labgob::Encode(args), kLongestOperation);
  if (!bytes.has_value()) {
    Fail(kvserver_rules::kProgress,
         absl::StrFormat("client %d's %s did not return within %s", client, name,
                         absl::FormatDuration(kLongestOperation)),
         /*explanation=*/{}, DescribeLateWork(log_, work_[number], kServer));
  }
  const auto reply = labgob::Decode<kvserver::OperateReply>(*bytes);
  if (!reply.ok()) {
    sim::Fail(sim::run_rules::kGivenReports,
              absl::StrFormat("client %d's report cannot be decoded (%s)", client,
                              reply.status().message()),
              {.advice = "Only the given kvserver/program.cc may send reports to the tests."});
  }
  work_[number].returned = world_.now();
  situations_.Returns(client, reply->error, world_.now());
  if (LastPut(client).id != put_before) finished_puts_.push_back(LastPut(client));
  const int64_t puts =
      args.kind == kvserver::OperationKind::kPut ? puts_sent_[Index(client)] - puts_before : 0;
  if (puts > 1) sim::CountOccasion(kvserver_rules::kCallsAgain, /*is_done=*/true);
  if (answers_[Index(client)] == answers_before) {
    const bool gave_up_at_once = puts == 1 && !sim::IsOfLaterStage(kvserver_rules::kCallsAgain);
    if (gave_up_at_once) sim::CountOccasion(kvserver_rules::kCallsAgain, /*is_done=*/false);
    Fail(gave_up_at_once ? kvserver_rules::kCallsAgain : kvserver_rules::kAsksServer,
         absl::StrFormat("client %d's %s returned without a reply from the server", client, name),
         /*explanation=*/{}, DescribeWork(log_, {work_[number]}));
  }
  return *reply;
}

void KvService::Log(int client, const std::string& line) {
  world_.trace().Record(world_.now(), NodeOf(client), sim::Topic::kCmnd, {client}, line,
                        [&] { return absl::StrFormat("client %d: %s", client, line); });
}

void KvService::LogReturn(int client, const std::string& name, const std::string& result) {
  Log(client, absl::StrCat(name, " ", result));
  if (viewer::Recording* recording = world_.recording()) {
    recording->Returned(NodeOf(client), name, result);
  }
}

KvService::Result KvService::RunInHistory(int client, const VersionedKvInput& input) {
  const VersionedKvModel model;
  const size_t index = history_.size();
  history_.push_back({.client = client, .input = input, .call_ns = world_.now()});
  const bool is_put = input.kind == VersionedKvInput::Kind::kPut;
  const std::string name = model.Call(input);
  const int64_t puts_before = puts_sent_[Index(client)];
  const kvserver::OperateReply reply =
      Operate(client,
              {.kind = is_put ? kvserver::OperationKind::kPut : kvserver::OperationKind::kGet,
               .key = input.key,
               .value = input.value,
               .version = static_cast<int64_t>(input.version)},
              name);
  if (puts_sent_[Index(client)] > puts_before + 1) repeated_puts_.push_back(index);
  Operation& done = history_[index];
  done.output.outcome = static_cast<Outcome>(reply.error);
  if (!is_put && reply.error == kvserver::Error::kOk) {
    done.output.value = reply.value;
    done.output.version = static_cast<uint64_t>(reply.version);
  }
  done.return_ns = world_.now();
  LogReturn(client, name, model.Result(input, done.output));
  if (viewer::Recording* recording = world_.recording())
    recording->Operands(NodeOf(client), input.key, done.output.value);
  return done.output;
}

KvService::Result KvService::Get(int client, const std::string& key) {
  return RunInHistory(client, {.kind = VersionedKvInput::Kind::kGet, .key = key});
}

KvService::Outcome KvService::Put(int client, const std::string& key, const std::string& value,
                                  uint64_t version) {
  return RunInHistory(
             client,
             {.kind = VersionedKvInput::Kind::kPut, .key = key, .value = value, .version = version})
      .outcome;
}

void KvService::CheckGet(int client, const std::string& key, const Result& wanted) {
  const Result got = Get(client, key);
  if (got == wanted) return;
  const VersionedKvModel model;
  const VersionedKvInput input{.kind = VersionedKvInput::Kind::kGet, .key = key};
  sim::Watch([&] {
    Fail(RuleOfWrongAnswer(),
         absl::StrFormat("client %d's %s returned %s", client, model.Call(input), DescribeGet(got)),
         {.advice = absl::StrFormat("Expected %s.", DescribeGet(wanted))});
  });
}

void KvService::CheckPut(int client, const std::string& key, const std::string& value,
                         uint64_t version, Outcome wanted) {
  const Outcome got = Put(client, key, value, version);
  if (got == wanted) return;
  const VersionedKvModel model;
  const VersionedKvInput input{
      .kind = VersionedKvInput::Kind::kPut, .key = key, .value = value, .version = version};
  sim::Watch([&] {
    const bool is_doubt = got == Outcome::kMaybe && !sim::IsOfLaterStage(kvserver_rules::kMaybe);
    Fail(is_doubt ? kvserver_rules::kMaybe : RuleOfWrongAnswer(),
         absl::StrFormat("client %d's %s returned %s", client, model.Call(input), ErrorName(got)),
         {.advice = absl::StrFormat("Expected %s.", ErrorName(wanted))});
  });
}

// A wrong retry shows in the tests with one client and in those with many. Both name the same rule,
// because each rule takes its own share of the points.
const sim::Rule& KvService::RuleOfWrongAnswer() const {
  return repeated_puts_.empty() ? kvserver_rules::kAnswers : RuleOfWrongHistory();
}

const sim::Rule& KvService::RuleOfWrongHistory() const {
  auto with_doubts = history_;
  bool has_denial = false;
  for (const size_t number : repeated_puts_) {
    Outcome& outcome = with_doubts[number].output.outcome;
    if (outcome != Outcome::kVersion) continue;
    outcome = Outcome::kMaybe;
    has_denial = true;
  }
  if (!has_denial) return kvserver_rules::kLinearizable;
  const linearizability::Report report = linearizability::Check(VersionedKvModel(), with_doubts);
  const bool doubt_explains_all = report.verdict == linearizability::Verdict::kLegal;
  return doubt_explains_all ? kvserver_rules::kMaybe : kvserver_rules::kLinearizable;
}

void KvService::CheckHistory() {
  const linearizability::Report report = linearizability::Check(VersionedKvModel(), history_);
  if (report.verdict == linearizability::Verdict::kLegal) return;
  if (report.verdict == linearizability::Verdict::kUnknown) {
    sim::Fail(Verdict::kFrameworkFault,
              "it is unknown whether the history is linearizable: " + report.explanation);
  }
  std::vector<ClientWork> witness;
  for (const size_t number : report.witness) {
    const Operation& operation = history_[number];
    witness.push_back(*std::ranges::find_if(work_, [&](const ClientWork& it) {
      return it.node == NodeOf(static_cast<int>(operation.client)) && it.began == operation.call_ns;
    }));
  }
  Fail(RuleOfWrongHistory(), "the history is not linearizable",
       {.advice = "No sequential order explains these results: " + report.explanation},
       DescribeWork(log_, witness));
}

void KvService::Acquire(int client, const std::string& lock) {
  const std::string name = absl::StrFormat("Acquire(%s)", Quoted(lock));
  const absl::Time began = sim::Now();
  const bool meets_first_holder = holders_.contains(lock) && !has_released_;
  Operate(client, {.kind = kvserver::OperationKind::kAcquire, .key = lock}, name);
  LogReturn(client, name, "returned");
  const auto [holder, is_free] = holders_.emplace(lock, client);
  const bool is_occasion = meets_first_holder && network().reliable();
  const bool never_waits = is_occasion && !is_free && sim::Now() - began < kShortestWait;
  if (is_occasion) sim::CountOccasion(kvserver_rules::kWaitsForLock, /*is_done=*/!never_waits);
  if (is_free) return;
  Fail(never_waits ? kvserver_rules::kWaitsForLock : kvserver_rules::kOneHolder,
       absl::StrFormat("client %d's %s returned while client %d held the lock", client, name,
                       holder->second),
       /*explanation=*/{}, DescribeWork(log_, {LastWorkOf(holder->second), LastWorkOf(client)}));
}

void KvService::Release(int client, const std::string& lock) {
  const std::string name = absl::StrFormat("Release(%s)", Quoted(lock));
  holders_.erase(lock);
  has_released_ = true;
  Operate(client, {.kind = kvserver::OperationKind::kRelease, .key = lock}, name);
  LogReturn(client, name, "returned");
}

// ---- Failures. ----

void KvService::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation,
                     sim::Diagnosis diagnosis) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis = std::move(diagnosis);
  if (failure.diagnosis.empty()) {
    failure.diagnosis = &rule == &kvserver_rules::kSpeed ? DescribeSpeed(log_, work_.size())
                                                         : DescribeWork(log_, work_);
  }
  sim::Fail(std::move(failure));
}

const ClientWork& KvService::LastWorkOf(int client) const {
  return *std::ranges::find(work_.rbegin(), work_.rend(), NodeOf(client), &ClientWork::node);
}

// ---- Directed tests. ----

void KvService::LoseNextPut(int client, Message message) {
  network().Hold([this, client, message, is_done = false](const labrpc::Call& call) mutable {
    if (is_done || call.state != message || !IsPutOf(client, call)) return false;
    is_done = true;
    // The network holds the message as soon as this function has returned.
    world_.At(world_.now(), [this, id = call.id] { network().Lose(id); });
    return true;
  });
}

void KvService::LetRequestsArriveTogether() {
  network().Hold([this](const labrpc::Call& call) {
    constexpr sim::Nanos kMillisecond = 1'000'000;
    if (call.state != Message::kRequestSent) return false;
    world_.At((world_.now() / kMillisecond + 1) * kMillisecond,
              [this, id = call.id] { network().Release(id); });
    return true;
  });
}

void KvService::CutOff(int client, absl::Duration duration) {
  network().SetLink(NodeOf(client), kServer, false);
  world_.At(world_.now() + absl::ToInt64Nanoseconds(duration),
            [this, client] { network().SetLink(NodeOf(client), kServer, true); });
}

void KvService::HoldPuts(int client) {
  network().Hold([client](const labrpc::Call& call) { return IsPutOf(client, call); });
}

void KvService::ReleasePuts() {
  network().Hold({});
  for (const labrpc::Call& call : network().Held()) network().Release(call.id);
}

uint64_t KvService::AwaitHeldPut(Message message) {
  const absl::Time end = sim::Now() + kvserver_rules::kLockIsAKey.time();
  while (sim::Now() < end) {
    for (const labrpc::Call& call : network().Held()) {
      if (call.state == message) return call.id;
    }
    sim::SleepFor(absl::Microseconds(100));
  }
  Fail(kvserver_rules::kLockIsAKey,
       absl::StrFormat("a client is using the lock, but sent no Put to the server for %s",
                       kvserver_rules::kLockIsAKey.Shown()),
       {.advice = "Store the lock in a key on the server (kvserver/lock.h)."});
}

}  // namespace tests
