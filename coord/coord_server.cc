// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/coord_server.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace coord {

namespace {

constexpr size_t kMostSteps = 100;  // kept for observers; an older one gets a snapshot

}  // namespace

CoordServer::CoordServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state,
                         std::vector<labrpc::ClientEnd> servers, size_t self)
    : raft_(raft),
      persister_(persister),
      apply_channel_(apply_channel),
      max_raft_state_(max_raft_state),
      servers_(std::move(servers)),
      self_(self) {
  {
    sim::MutexLock lock(&mu_);
    if (!persister_->snapshot().empty()) Restore(persister_->snapshot());
  }
  labrpc::Service service("CoordServer");
  service.Handle("Do", this, &CoordServer::Do);
  service.Handle("Await", this, &CoordServer::Await);
  service.Handle("Accept", this, &CoordServer::Accept);
  service.Handle("Fetch", this, &CoordServer::Fetch);
  labrpc::Serve(service);
  sim::Go("apply", [this] { ApplyCommitted(); });
  if (raft_ == nullptr) {
    sim::Go("fetch", [this] { FetchSteps(); });
    return;
  }
  sim::Go("sessions", [this] { WatchSessions(); });
}

// ---- The RPC for clerks. ----

Reply CoordServer::Do(const ClerkArgs& args) {
  const Request& request = args.request;
  const bool only_reads = request.number == 0;
  if (!only_reads && !GiveToLeader(request)) return {.done = false};

  // This copy must have executed the write, or must be as new as what the client has seen.
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + kPatience;
  while (only_reads ? state_.tree.zxid < args.seen : !state_.HasExecuted(request)) {
    if (applied_.WaitFor(&mu_, end - sim::Now())) continue;
    // A new leader commits old entries only with one of its own, and perhaps nobody writes.
    if (only_reads && raft_ != nullptr) Accept(Request{});
    return {.done = false};
  }
  Reply reply{.done = true};
  if (!only_reads || state_.HasEnded(request.session)) {
    reply.answers = state_.AnswersTo(request);
  } else {
    for (const Operation& read : request.operations) {
      reply.answers.push_back(state_.tree.Do(read, request.session));
    }
  }
  reply.events = EventsOf(args.watches);
  return reply;
}

bool CoordServer::GiveToLeader(const Request& request) {
  size_t server = 0;
  {
    sim::MutexLock lock(&mu_);
    server = leader_;
  }
  const absl::Time end = sim::Now() + kPatience;
  for (size_t tries = 1; sim::Now() < end; ++tries) {
    const std::optional<AcceptReply> reply =
        server == self_ ? Accept(request)
                        : servers_[server].Call<AcceptReply>("CoordServer.Accept", request);
    if (reply.has_value() && reply->is_leader) {
      sim::MutexLock lock(&mu_);
      leader_ = server;
      return true;
    }
    server = (server + 1) % servers_.size();
    if (tries % servers_.size() == 0) sim::SleepFor(kRoundPause);
  }
  return false;
}

AcceptReply CoordServer::Accept(const Request& request) {
  return {.is_leader = raft_->Start(labgob::Encode(request)).is_leader};
}

// ---- Committed entries. ----

void CoordServer::ApplyCommitted() {
  while (std::optional<raft::ApplyMsg> msg = apply_channel_->Receive()) {
    sim::MutexLock lock(&mu_);
    Apply(*msg);
  }
}

void CoordServer::Apply(const raft::ApplyMsg& msg) {
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) Restore(msg.data);
  if (msg.kind == raft::ApplyMsg::Kind::kCommand) {
    const absl::StatusOr<Request> request = labgob::Decode<Request>(msg.data);
    SIM_REQUIRE(request.ok(), "an entry of the log is no request");
    state_.Execute(*request);
  }
  state_.index = msg.index;
  steps_.push_back(msg);
  if (steps_.size() > kMostSteps) steps_.pop_front();
  applied_.WakeAll();
  if (max_raft_state_ > 0 && static_cast<int64_t>(persister_->state_size()) >= max_raft_state_) {
    raft_->Snapshot(msg.index, labgob::Encode(state_));
  }
}

void CoordServer::Restore(const std::string& snapshot) {
  absl::StatusOr<State> state = labgob::Decode<State>(snapshot);
  SIM_REQUIRE(state.ok(), "the snapshot is none of this service's");
  state_ = *std::move(state);
}

}  // namespace coord
