// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_cluster.h"

#include <functional>
#include <utility>

#include "absl/strings/str_format.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "sim/world/occasions.h"
#include "tests/cluster/live.h"
#include "tests/kvraft/diagnosis/inspection.h"
#include "tests/kvraft/diagnosis/wrong_result.h"
#include "tests/kvraft/guesses.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

constexpr KvClients::Words kWords = {
    .clerk = "kvraft/clerk.cc",
    .server = "kvraft/kv_server.cc",
    .program = "kvraft/program.cc",
};

KvCluster::Options WithSupportedSize(KvCluster::Options options) {
  options.servers = SupportedSize(options.servers);
  return options;
}

}  // namespace

KvCluster::KvCluster(sim::World& world, const Options& options)
    : KvClients(options.clients, kWords),
      options_(WithSupportedSize(options)),
      calls_(world),
      situations_(world, options_.servers),
      machines_(world, options_.servers + options_.clients),
      servers_(machines_, 0, OptionsOfServers()) {
  machines_.SetWatch(std::bind_front(&KvCluster::HandleMessage, this));
  service::Groups group;
  for (int server = 0; server < options_.servers; ++server) group[server] = "";
  service::InspectService(std::move(group));
  BeginHistory();
  g_live<KvCluster> = this;
}

Cluster::Options KvCluster::OptionsOfServers() {
  const kvraft::ProgramConfig config{
      .max_raft_state = options_.max_raft_state,
      .slowest_save_micros = absl::ToInt64Microseconds(options_.slowest_save),
      .servers = {},
  };
  return {.servers = options_.servers,
          .reliable = options_.reliable,
          .slowest_save = options_.slowest_save,
          .service_config = labgob::Encode(config),
          .service_event = std::bind_front(&KvCluster::HandleEvent, this),
          .clients = options_.clients};
}

KvCluster::~KvCluster() {
  g_live<KvCluster> = nullptr;
  EndHistory();
}

// ---- Clients. ----

void KvCluster::BootClerk(int client) {
  const kvraft::ProgramConfig config{.servers = servers_.Shuffled()};
  situations_.BootsClerk(NodeOf(client));
  world().Boot(NodeOf(client), servers_.size(), labgob::Encode(config));
}

void KvCluster::Begins(int client) {
  if (history().size() == 2) raft_timer_.Reset();
  pauses_.Begin(NodeOf(client));
  situations_.Begins(NodeOf(client), history().back().input);
}

void KvCluster::Returns(int client, const std::string& /*key*/) {
  situations_.Returns(NodeOf(client));
}

// ---- Reports. ----

void KvCluster::HandleMessage(const labrpc::Call& call) {
  situations_.Observe(call);
  if (call.from < options_.servers) return;
  if (call.state == labrpc::Call::State::kHandling) raft_timer_.RequestArrived(world().now());
  calls_.Observe(call);
  pauses_.Check(call, world().now());
}

void KvCluster::HandleEvent(int server, const std::string& event, const std::string& bytes) {
  if (event == "boot") situations_.Boots(server);
  if (event == "save") {
    NoteSave(server);
    situations_.Saves(server);
    compactions_.Saved(server, std::ssize(world().disk(server).state));
    raft_timer_.Saved(world().now());
    if (saved_) saved_(server);
  }
  if (event != "apply") return;
  absl::StatusOr<raft::ApplyMsg> step = labgob::Decode<raft::ApplyMsg>(bytes);
  if (!step.ok()) return;
  NoteApply(server);
  situations_.Applies(server, *step);
  if (options_.max_raft_state > 0) compactions_.Applied(server, world().now());
  raft_timer_.Applied(step->index, world().now());
}

sim::Diagnosis KvCluster::DiagnoseLateness(const ClientWork& late, const std::string& /*key*/) {
  sim::Diagnosis diagnosis = DescribeLateWork(calls_, late, servers_.Health().leader);
  servers_.AddFacts(/*is_late=*/true, &diagnosis);
  service::Inquire(
      {.is_explained = !diagnosis.step.empty() || servers_.Health().blocked.has_value()});
  return diagnosis;
}

sim::Diagnosis KvCluster::DiagnoseResults(const std::vector<ClientWork>& work) {
  sim::Diagnosis diagnosis = DescribeWork(calls_, work);
  servers_.AddFacts(/*is_late=*/false, &diagnosis);
  if (const auto wrong = service::FindWrongResult(calls_, work, &diagnosis)) {
    const auto trace = [wrong = *wrong](const service::FieldHistory& fields) {
      service::Finding finding = service::TraceWrongResult(fields, wrong);
      if (!finding.is_explanation)
        service::AddLoss(fields, wrong.write, "", wrong.read.returned, &finding);
      return finding;
    };
    service::Inquire({trace, diagnosis.until});
  }
  return diagnosis;
}

// REQUIRES: one operation at a time. The first one has waited for an election, and does not count.
void KvCluster::AddSharesOfTime(sim::Diagnosis* diagnosis) const {
  if (history().size() < 2) return;
  // Another client may have checked the result afterwards.
  std::vector<ClientWork> measured = WorkSince(history()[1].call_ns);
  const auto all = std::ssize(measured);
  std::erase_if(measured, [node = measured.front().node](const ClientWork& it) {
    return it.node != node || it.returned == sim::kNever;
  });
  if (measured.empty()) return;
  const sim::Nanos since = measured.front().began;
  const sim::Nanos until = measured.back().returned;
  sim::Nanos in_servers = 0;
  for (const CallJournal::Entry* call : calls_.Find(since, &CallJournal::Entry::is_answered)) {
    if (call->answered_at <= until) in_servers += call->answered_at - call->arrived_at;
  }
  const sim::Nanos in_raft = std::min(raft_timer_.total() / all * std::ssize(measured), in_servers);
  const sim::Nanos in_service = in_servers - in_raft;
  const sim::Nanos in_clerk = std::max<sim::Nanos>(0, until - since - in_servers);
  const double to_millis = 1e-6 / static_cast<double>(measured.size());
  diagnosis->seen.push_back(absl::StrFormat(
      "On average, an operation spent %.1f ms in the clerk and its messages, %.1f ms in the "
      "service, and %.1f "
      "ms "
      "in Raft: from the leader's save of the entry until it was applied.",
      static_cast<double>(in_clerk) * to_millis, static_cast<double>(in_service) * to_millis,
      static_cast<double>(in_raft) * to_millis));
  if (in_raft > std::max(in_clerk, in_service)) {
    diagnosis->step = kvraft_guesses::kSlowRaft.Text();
  } else if (in_service > in_clerk && diagnosis->step.empty()) {
    diagnosis->step = clerk_guesses::kSlowHandler.Text();
  }
}

void KvCluster::FailForSpeed(const sim::Rule& rule, std::string message,
                             sim::Explanation explanation) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  if (history().size() > 1)
    failure.diagnosis =
        service::DescribeSlowest(calls_, WorkSince(history()[1].call_ns), apply_times());
  if (calls_.Covers(0)) AddSharesOfTime(&failure.diagnosis);
  sim::Fail(std::move(failure));
}

// ---- Checks. ----

void KvCluster::RestartAndReadOnSomeSeeds() {
  if (!chance().Chance(1, 3, "restart-at-end")) return;
  network().Hold({});
  for (int server = 0; server < servers_.size(); ++server) servers_.Crash(server);
  servers_.HealAll();
  NewClerk(0);
  ConnectClientToAll(0);
  ReadAllKeys(0);
}

void KvCluster::CheckLogSizes() {
  if (options_.max_raft_state == 0) return CheckSnapshotSizes(0);
  servers_.CheckCompacts(options_.max_raft_state);
}

void KvCluster::AwaitSnapshots() {
  const int64_t limit = options_.max_raft_state;
  if (limit == 0) return;
  // A single large entry may remain, because a service looks at the size only after an entry.
  servers_.AwaitCompaction([&] { return servers_.LogSize() < 2 * limit; });
}

void KvCluster::CheckMakesSnapshots() {
  const int64_t limit = options_.max_raft_state;
  if (limit == 0) return;
  const int64_t most = raft_rules::kServiceCompacts.count() * limit;
  const int64_t each = std::min(limit, kLongestWriteWithSnapshots);
  for (int64_t written = 0; written < 2 * most && !servers_.HasSavedSnapshot(); written += each) {
    Put(0, "filler", NewText(static_cast<size_t>(each)));
  }
  if (servers_.AwaitCompaction([this] { return servers_.HasSavedSnapshot(); })) return;
  const int64_t size = servers_.LogSize();
  if (size <= most) return;
  sim::CountOccasion(kvraft_rules::kMakesSnapshots, /*is_done=*/false);
  servers_.Fail(
      kvraft_rules::kMakesSnapshots, "the test saw no snapshot",
      {.advice = absl::StrFormat(
           "The limit is %d bytes, but a server's Raft state grew to %d bytes.", limit, size)});
}

void KvCluster::CheckSnapshotSizes(int64_t most) {
  for (int server = 0; server < servers_.size(); ++server) {
    const size_t size = servers_.world().disk(server).snapshot.size();
    if (static_cast<int64_t>(size) <= most) continue;
    if (options_.max_raft_state > 0) {
      const auto find = [server](const service::FieldHistory& fields) {
        return service::FindLargestContainer(fields, server);
      };
      service::Inquire({.find = find, .is_explained = true});
    }
    if (options_.max_raft_state == 0) {
      servers_.FailUnlessExcused(
          kvraft_rules::kNoSnapshots,
          absl::StrFormat("n%d has a snapshot of %d bytes, although snapshots are disabled", server,
                          size));
    } else {
      servers_.FailUnlessExcused(
          kvraft_rules::kSnapshotSize,
          absl::StrFormat("n%d has a snapshot of %d bytes", server, size),
          {.advice =
               absl::StrFormat("Expected at most %d. Save the key/value data and the duplicate "
                               "table, but nothing that grows with the number of operations.",
                               most)});
    }
  }
}

}  // namespace tests
