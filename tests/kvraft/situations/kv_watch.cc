// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/situations/kv_watch.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "tests/kvraft/situations.h"

namespace tests {
namespace {

namespace kv = kvraft_situations;

bool IsWrite(const linearizability::KvInput& input) {
  return input.kind != linearizability::KvInput::Kind::kGet;
}

}  // namespace

KvWatch::KvWatch(sim::World& world, int servers)
    : world_(world),
      requests_({.single_server = &kv::kSingleServer,
                 .follower_asked = &kv::kFollowerAsked,
                 .deposed_leader = &kv::kDeposedLeader,
                 .replaced_entry = &kv::kReplacedEntry,
                 .second_leader = &kv::kSecondLeader,
                 .same_leader_again = &kv::kSameLeaderAgain,
                 .unheard_answer = &kv::kUnheardAnswer,
                 .long_wait = &kv::kLongWait,
                 .late_copy = &kv::kLateCopy,
                 .copy_after_many = &kv::kCopyAfterMany,
                 .copy_after_restart = &kv::kCopyAfterRestart},
                0, servers),
      servers_(static_cast<size_t>(servers)) {}

// ---- Servers. ----

void KvWatch::Boots(sim::NodeId node) {
  requests_.Booted(node, world_.now());
  Server& server = ServerOf(node);
  const bool has_snapshot = !world_.disk(node).snapshot.empty();
  kv::kBootFromSnapshot.ReachIf(has_snapshot);
  kv::kCrashWithRequest.ReachIf(!server.waiting.empty());
  server.waiting.clear();
  server.loaded_at = has_snapshot ? world_.now() : 0;
  server.has_install = false;
}

void KvWatch::Saves(sim::NodeId node) {
  Server& server = ServerOf(node);
  const sim::Disk& disk = world_.disk(node);
  const bool has_shrunk = disk.state.size() < std::exchange(server.state_size, disk.state.size());
  if (!has_shrunk || disk.snapshot.empty()) return;
  kv::kSnapshot.Reach();
  kv::kBusySnapshot.ReachIf(server.waiting.size() > 1);
  kv::kSnapshotOfReads.ReachIf(std::exchange(server.writes_at_snapshot, writes_) == writes_);
}

void KvWatch::Applies(sim::NodeId node, const raft::ApplyMsg& step) {
  Server& server = ServerOf(node);
  if (step.kind == raft::ApplyMsg::Kind::kSnapshot && step.index > server.applied) {
    kv::kInstall.Reach();
    kv::kInstallOverRequest.ReachIf(!server.waiting.empty());
    server.loaded_at = world_.now();
    server.has_install = true;
  }
  if (step.kind == raft::ApplyMsg::Kind::kCommand) {
    kv::kReplay.ReachIf(step.index <= server.applied);
    if (step.index > committed_) SeeNewEntry(step.data);
  }
  server.applied = std::max(server.applied, step.index);
  committed_ = std::max(committed_, step.index);
}

void KvWatch::SeeNewEntry(const std::string& command) {
  for (auto& [node, client] : clients_) {
    // Only the texts of KvClients::NewText are unique.
    if (!client.last.value.starts_with('x') || !absl::StrContains(command, client.last.value)) {
      continue;
    }
    kv::kTwiceInLog.ReachIf(client.committed_at != sim::kNever);
    client.committed_at = std::min(client.committed_at, world_.now());
  }
}

// ---- Clients. ----

void KvWatch::BootsClerk(sim::NodeId client) {
  kv::kClientGone.ReachIf(std::exchange(clients_[client], {}).is_open);
}

void KvWatch::Begins(sim::NodeId client, const linearizability::KvInput& input) {
  requests_.Begins(client, world_.now());
  for (const auto& [node, other] : clients_) {
    if (!other.is_open || other.last.key != input.key) continue;
    kv::kRivalWrites.ReachIf(IsWrite(input) && IsWrite(other.last));
    kv::kReadDuringWrite.ReachIf(IsWrite(input) != IsWrite(other.last));
  }
  SeeValues(input, clients_[client].last);
  clients_[client] = {.last = input, .is_open = true};
}

void KvWatch::SeeValues(const linearizability::KvInput& input,
                        const linearizability::KvInput& before) {
  constexpr size_t kManyBytes = 5000;
  const bool exists = written_keys_.contains(input.key);
  kv::kAnyBytes.ReachIf(absl::StrContains(input.key, '\0') || absl::StrContains(input.value, '\0'));
  kv::kMissingKey.ReachIf(!IsWrite(input) && !exists);
  if (!IsWrite(input)) return;
  ++writes_;
  written_keys_.insert(input.key);
  const bool is_put = input.kind == linearizability::KvInput::Kind::kPut;
  kv::kAppendCreates.ReachIf(!is_put && !exists);
  kv::kPutReplaces.ReachIf(is_put && exists);
  kv::kEmptyValue.ReachIf(input.value.empty());
  kv::kLongValue.ReachIf(input.value.size() >= kManyBytes);
  kv::kEqualWrites.ReachIf(input.kind == before.kind && input.key == before.key &&
                           input.value == before.value);
}

void KvWatch::Returns(sim::NodeId client) {
  requests_.Returns(client, world_.now());
  clients_[client].is_open = false;
  for (Server& server : servers_) server.waiting.erase(client);
}

// ---- Requests. ----

void KvWatch::Observe(const labrpc::Call& call) {
  requests_.Observe(call, world_.now());
  if (requests_.Has(call.from) || !requests_.Has(call.to)) return;
  if (call.state == labrpc::Call::State::kHandling) SeeArrival(call);
  if (call.state == labrpc::Call::State::kReplySent) ServerOf(call.to).waiting.erase(call.from);
}

void KvWatch::SeeArrival(const labrpc::Call& call) {
  Server& server = ServerOf(call.to);
  const Client& client = clients_[call.from];
  const int64_t reign = requests_.ReignOf(call.to);
  if (reign == 0) return;
  kv::kRetryAfterSnapshot.ReachIf(client.committed_at < server.loaded_at);
  if (call.duplicate || !client.is_open) return;
  server.waiting.insert(call.from);
  kv::kManyWaiting.ReachIf(server.waiting.size() >= 3);
  kv::kLeaderFromInstall.ReachIf(server.has_install);
  if (!IsWrite(client.last)) {
    kv::kStaleRead.ReachIf(requests_.IsDeposed(call.to));
    kv::kFirstRead.ReachIf(asked_reign_ > 0 && reign > asked_reign_);
  }
  asked_reign_ = std::max(asked_reign_, reign);
}

}  // namespace tests
