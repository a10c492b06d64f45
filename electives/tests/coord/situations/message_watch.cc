// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/situations/message_watch.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "tests/coord/situations.h"

namespace tests::coord_situations {
namespace {

// A leader sends heartbeats more often.
constexpr sim::Nanos kLongestLeaderPause = 300'000'000;

}  // namespace

void MessageWatch::Observe(const labrpc::Call& call) {
  using State = labrpc::Call::State;
  if (call.from < cluster_->size()) {
    if (call.state != State::kRequestSent) return;
    if (call.method == std::string_view("Raft.AppendEntries")) Leads(call.from);
    kSnapshotSent.ReachIf(cluster_->installs() > 0);
    return;
  }
  if (call.from < first_client_) {
    if (call.state != State::kHandling) return;
    const int64_t now = cluster_->last_committed();
    kObserverFarBehind.ReachIf(now - std::exchange(servers_[call.from].committed, now) > 100);
    return;
  }
  Client& client = clients_[call.from];
  if (call.state == State::kRequestSent && client.kind != Client::Kind::kNone) {
    if (!client.first_server.has_value()) client.first_server = call.to;
    kOtherServer.ReachIf(client.first_server != call.to);
  }
  if (call.state == State::kHandling) RequestArrives(call, client);
  if (call.state == State::kReplied) {
    client.server = call.to;
    if (!kServerBehind.reached()) client.applied = LastAppliedBy(call.to);
  }
}

void MessageWatch::Booted(sim::NodeId server) {
  servers_[server] = {.booted = world_.now()};
  kBootFromSnapshot.ReachIf(!world_.disk(server).snapshot.empty());
}

void MessageWatch::Began(sim::NodeId node, const TreeCall& call) {
  Client& client = clients_[node];
  client.kind = Client::Kind::kRead;
  client.text.clear();
  client.began = call.call_ns;
  client.first_server.reset();
  for (const coord::Operation& operation : call.operations) {
    if (operation.is_read()) continue;
    const bool is_sync = operation.kind == coord::Operation::Kind::kSync;
    client.kind = std::max(client.kind, is_sync ? Client::Kind::kSync : Client::Kind::kWrite);
    if (client.text.empty()) client.text = operation.data;
    written_ = call.call_ns;
  }
}

void MessageWatch::Returned(sim::NodeId node, const TreeCall& call) {
  Client& client = clients_[node];
  client.kind = Client::Kind::kNone;
  kWatchMoves.ReachIf(!call.events.empty() &&
                      client.server_of_watch.value_or(client.server) != client.server);
  if (std::ranges::any_of(call.operations, &coord::Operation::watch)) {
    client.server_of_watch = client.server;
  }
}

void MessageWatch::Leads(sim::NodeId server) {
  Server& state = servers_[server];
  if (!IsLeading(server)) {
    const bool is_other = leading_.value_or(server) != server;
    kLeadsAgain.ReachIf(is_other && state.led.has_value() && ReachesMajority(server));
    kLongWithoutLeader.ReachIf(world_.now() - led_ > timeout_);
    kNewLeader.ReachIf(is_other);
    leading_ = server;
  }
  state.led = world_.now();
  if (!kLongWithoutLeader.reached() && ReachesMajority(server)) led_ = world_.now();
}

void MessageWatch::RequestArrives(const labrpc::Call& call, const Client& client) {
  if (call.to >= cluster_->size()) return kRequestAtObserver.Reach();
  if (call.duplicate) {
    kOldRequest.ReachIf(call.sent_at < client.began);
    kOldRequestAfterRestart.ReachIf(call.sent_at < servers_[call.to].booted);
    return;
  }
  if (client.kind == Client::Kind::kNone || call.sent_at < client.began) return;
  if (client.kind != Client::Kind::kRead) return WriteArrives(call, client);
  kServerBehind.ReachIf(client.applied > 0 && !cluster_->HasApplied(call.to, client.applied));
  kReadAfterRestart.ReachIf(std::ranges::all_of(
      servers_, [this](const auto& server) { return server.second.booted > written_; }));
}

void MessageWatch::WriteArrives(const labrpc::Call& call, const Client& client) {
  const bool has_leader = leading_.has_value() && IsLeading(*leading_);
  const bool other_leads = has_leader && leading_ != call.to;
  kNoLeader.ReachIf(!has_leader);
  kWritePassedOn.ReachIf(other_leads && !IsLeading(call.to));
  kSyncAtOldLeader.ReachIf(other_leads && IsLeading(call.to) && client.kind == Client::Kind::kSync);
  kWriteAtMinority.ReachIf(!ReachesMajority(call.to));

  // The search in the log is dear, so it stops when it can show nothing new.
  const bool has_restarted = servers_[call.to].booted > client.began;
  if (has_restarted ? kRetryAfterRestart.reached() : kRetryOfCommitted.reached()) return;
  if (call.sent_at == client.began || client.text.empty()) return;
  if (cluster_->IndexOf(client.text) == 0) return;
  kRetryOfCommitted.Reach();
  kRetryAfterRestart.ReachIf(has_restarted);
}

bool MessageWatch::IsLeading(sim::NodeId server) {
  const std::optional<sim::Nanos> led = servers_[server].led;
  return led.has_value() && world_.now() - *led < kLongestLeaderPause;
}

bool MessageWatch::ReachesMajority(sim::NodeId server) const {
  int reached = 0;
  for (int other = 0; other < cluster_->size(); ++other) {
    if (other == server || cluster_->network().LinkUp(server, other)) ++reached;
  }
  return 2 * reached > cluster_->size();
}

int64_t MessageWatch::LastAppliedBy(sim::NodeId server) const {
  if (server >= cluster_->size()) return 0;
  int64_t index = cluster_->last_committed();
  while (index > 0 && !cluster_->HasApplied(server, index)) --index;
  return index;
}

}  // namespace tests::coord_situations
