// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_cluster.h"

#include <functional>
#include <utility>

#include "absl/strings/str_format.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "sim/world/known_failure.h"
#include "tests/kvraft/early_answer.h"
#include "tests/kvraft/late_answer.h"
#include "tests/kvraft/rules.h"
#include "tests/kvraft/wrong_answer.h"

namespace tests {
namespace {

constexpr KvClients::Words kWords = {
    .clerk = "kvraft/clerk.cc",
    .server = "kvraft/kv_server.cc",
    .program = "kvraft/program.cc",
};

}  // namespace

KvCluster::KvCluster(sim::World& world, const Options& options)
    : KvClients(options.clients, kWords),
      options_(options),
      situations_(world, options.servers),
      machines_(world, options.servers + options.clients),
      servers_(machines_, 0, OptionsOfServers()) {
  machines_.SetWatch(std::bind_front(&KvCluster::HandleMessage, this));
  BeginHistory();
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

KvCluster::~KvCluster() { EndHistory(); }

// ---- Clients. ----

void KvCluster::BootClerk(int client) {
  const kvraft::ProgramConfig config{.servers = servers_.Shuffled()};
  situations_.BootsClerk(NodeOf(client));
  world().Boot(NodeOf(client), servers_.size(), labgob::Encode(config));
}

void KvCluster::Begins(int client) {
  trail_.Begins(NodeOf(client), world().now());
  clerks_.Begin(NodeOf(client), world().now());
  pauses_.Begin(NodeOf(client));
  situations_.Begins(NodeOf(client), history().back().input);
}

void KvCluster::Returns(int client, const std::string& /*key*/) {
  trail_.Returns(NodeOf(client));
  situations_.Returns(NodeOf(client));
}

// ---- Reports. ----

void KvCluster::HandleMessage(const labrpc::Call& call) {
  situations_.Observe(call);
  if (call.from < options_.servers) return;
  trail_.Observe(call, world().now());
  clerks_.Observe(call, world().now());
  pauses_.Check(call, world().now());
}

void KvCluster::HandleEvent(int server, const std::string& event, const std::string& bytes) {
  if (event == "boot") {
    trail_.Boots(server, world().disk(server).snapshot, world().now());
    situations_.Boots(server);
  }
  if (event == "save") situations_.Saves(server);
  if (event == "save" && saved_) saved_(server);
  if (event != "apply") return;
  absl::StatusOr<raft::ApplyMsg> step = labgob::Decode<raft::ApplyMsg>(bytes);
  if (!step.ok()) return;
  situations_.Applies(server, *step);
  trail_.Applies(server, *std::move(step), world().now());
}

sim::Diagnosis KvCluster::Diagnose(Symptom symptom, const std::vector<size_t>& operations) {
  if (operations.empty()) return {};
  const linearizability::KvOperation& first = history()[operations.front()];
  if (symptom == Symptom::kLate) return DiagnoseLateness(first);
  if (symptom == Symptom::kEarly) return DiagnoseEarlyAnswer(trail_, history(), operations.front());
  return DiagnoseWrongAnswer(trail_, history(), first.input.key);
}

sim::Diagnosis KvCluster::DiagnoseLateness(const linearizability::KvOperation& late) {
  const RaftHealth health = servers_.Health();
  const sim::NodeId client = NodeOf(static_cast<int>(late.client));
  std::vector<sim::NodeId> helpers;
  if (health.leader.has_value()) helpers.push_back(*health.leader);
  const ClerkBlock block = clerks_.FindBlock(client, helpers, world().now());
  if (health.blocked.has_value() && block.step != ClerkBlock::Step::kNoCall) return *health.blocked;
  sim::Diagnosis diagnosis = DiagnoseLateAnswer(trail_, late, block, health.leader);
  diagnosis.seen.insert(diagnosis.seen.begin(), health.summary);
  if (block.is_of_clerk()) diagnosis.servers = {client};
  if (block.step == ClerkBlock::Step::kNoAnswer) diagnosis.servers = {block.server, client};
  return diagnosis;
}

sim::Diagnosis KvCluster::DiagnoseLargeState() const {
  sim::Diagnosis diagnosis{
      .step =
          "the service's comparison of state_size() with the limit, and its call of "
          "Raft::Snapshot(): each server needs them after every applied entry"};
  for (int server = 0; server < servers_.size(); ++server) {
    const sim::Disk& disk = servers_.world().disk(server);
    diagnosis.seen.push_back(absl::StrFormat(
        "n%d has applied through index %d. Its disk has %d bytes of state, and %d bytes of "
        "snapshot.",
        server, trail_.ProgressOf(server).applied, disk.state.size(), disk.snapshot.size()));
  }
  return diagnosis;
}

void KvCluster::FailForSpeed(const sim::Rule& rule, std::string message) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  const sim::KnownFailure known(failure);
  failure.diagnosis = DiagnoseSlowAnswers(trail_, history(), 1);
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
  const sim::Diagnoser diagnoser(
      [this](const sim::Failure&, std::optional<sim::NodeId>) { return DiagnoseLargeState(); });
  servers_.CheckCompacts(options_.max_raft_state);
}

void KvCluster::CheckSnapshotSizes(int64_t most) {
  const sim::Diagnoser diagnoser([this](const sim::Failure&, std::optional<sim::NodeId>) {
    return sim::Diagnosis{
        .step = options_.max_raft_state == 0
                    ? "the service's condition for Raft::Snapshot(): a limit of 0 means never"
                    : "the state that the service gives to Raft::Snapshot(), and the data that the "
                      "execution of a command adds to this state"};
  });
  for (int server = 0; server < servers_.size(); ++server) {
    const size_t size = servers_.world().disk(server).snapshot.size();
    if (static_cast<int64_t>(size) <= most) continue;
    servers_.FailUnlessExcused(
        options_.max_raft_state == 0 ? kvraft_rules::kNoSnapshots : kvraft_rules::kSnapshotSize,
        options_.max_raft_state == 0
            ? absl::StrFormat("n%d has a snapshot of %d bytes, though it was told to make none",
                              server, size)
            : absl::StrFormat("n%d has a snapshot of %d bytes, more than %d: a snapshot holds the "
                              "table and the data to detect duplicates, but nothing that grows "
                              "with the number of operations",
                              server, size, most));
  }
}

}  // namespace tests
