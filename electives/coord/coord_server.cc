// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/coord_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace coord {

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
  service.Handle("Accept", this, &CoordServer::Accept);
  service.Handle("Await", this, &CoordServer::Await);  // [5C]
  service.Handle("Fetch", this, &CoordServer::Fetch);  // [5D]
  labrpc::Serve(service);
  sim::Go("apply", [this] { ApplyCommitted(); });
  if (raft_ == nullptr) {  // [5D] an observer
    sim::Go("fetch", [this] { FetchSteps(); });
    return;
  }
  sim::Go("sessions", [this] { WatchSessions(); });  // [5B]
}

// ---- Requests of clerks. ----

Reply CoordServer::Do(const ClerkArgs& args) {
  const Request& request = args.request;
  const bool only_reads = request.number == 0;
  if (!only_reads && !GiveToLeader(request)) return {.done = false};

  // A read waits until this copy has every change that the client has seen, so the client never
  // goes back in time. A write waits for its own entry, which comes after all those changes.
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + kPatience;
  while (only_reads ? state_.tree.zxid < args.seen : !state_.HasExecuted(request)) {
    if (applied_.WaitFor(&mu_, end - sim::Now())) continue;
    // A new leader commits old entries only with one of its own, and perhaps nobody writes.
    if (only_reads) Accept(Request{});
    // [5D] A deposed leader still takes an observer's writes, so the next try begins elsewhere.
    if (raft_ == nullptr) leader_ = (leader_ + 1) % servers_.size();
    return {.done = false};
  }
  Reply reply{.done = true};
  reply.answers = only_reads ? state_.Read(request) : state_.AnswersTo(request);
  // [5C] Both come from the same tree, so no answer shows a change before its event.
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
  if (raft_ == nullptr) return {.is_leader = false};  // [5D] an observer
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
  KeepForObservers(msg);  // [5D]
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
