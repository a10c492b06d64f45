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

// An entry may be lost, and a server may be cut off from the others. After this time the clerk tries
// another server.
constexpr absl::Duration kPatience = absl::Milliseconds(500);
constexpr absl::Duration kRoundPause = absl::Milliseconds(50);     // after a round without a leader
constexpr absl::Duration kLookInterval = absl::Milliseconds(100);  // at the times of all sessions
constexpr size_t kMostSteps = 100;  // kept for observers; an older one gets a snapshot

// The event of the watch, if its node has changed. The tree is as new as the watch, or newer (5C).
std::optional<Event> EventOf(const Tree& tree, const Watch& watch) {
  using Kind = Event::Kind;
  const auto node = tree.nodes.find(watch.path);
  const bool exists = node != tree.nodes.end();
  if (!watch.existed)
    return exists ? std::optional(Event{Kind::kCreated, watch.path}) : std::nullopt;
  // If the node was made later, the one with the watch is gone.
  if (!exists || node->second.stat.czxid > watch.zxid) return Event{Kind::kDeleted, watch.path};
  const Stat& stat = node->second.stat;
  if (watch.of_children && stat.pzxid > watch.zxid)
    return Event{Kind::kChildrenChanged, watch.path};
  if (!watch.of_children && stat.mzxid > watch.zxid) return Event{Kind::kDataChanged, watch.path};
  return std::nullopt;
}

}  // namespace

void State::Execute(const Request& request) {
  if (HasExecuted(request)) return;  // a duplicate: the clerk got no reply and has retried
  Session& session = sessions[request.session];
  if (request.ends) {
    session.has_ended = true;
    return tree.EndSession(request.session);
  }
  session = {.last_number = request.number, .timeout_millis = request.timeout_millis};
  for (const Operation& operation : request.operations) {
    session.last_answers.push_back(tree.Do(operation, request.session));
  }
}

bool State::HasExecuted(const Request& request) const {
  if (request.session == 0) return true;  // an empty request of a server: there is nothing to do
  const auto session = sessions.find(request.session);
  return session != sessions.end() &&
         (session->second.has_ended || session->second.last_number >= request.number);
}

bool State::HasEnded(int64_t session) const {
  const auto found = sessions.find(session);
  return found != sessions.end() && found->second.has_ended;
}

std::vector<Answer> State::AnswersTo(const Request& request) const {
  const Session& session = sessions.at(request.session);
  const bool was_executed = request.number > 0 && request.number == session.last_number;
  if (was_executed) return session.last_answers;
  return {request.operations.size(), Answer{.code = Code::kSessionEnded, .zxid = tree.zxid}};
}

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

Reply CoordServer::Await(const ClerkArgs& args) {
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + kPatience;
  Reply reply{.done = true};
  while (true) {
    // An older copy knows less than the client, so it cannot say what has changed.
    if (state_.tree.zxid >= args.seen) reply.events = EventsOf(args.watches);
    if (!reply.events.empty() || !applied_.WaitFor(&mu_, end - sim::Now())) return reply;
  }
}

std::vector<Fired> CoordServer::EventsOf(const std::vector<Watch>& watches) const {
  std::vector<Fired> events;
  for (const Watch& watch : watches) {
    const std::optional<Event> event = EventOf(state_.tree, watch);
    if (event.has_value()) events.push_back({watch, *event});
  }
  return events;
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

// ---- Observers. ----

FetchReply CoordServer::Fetch(const FetchArgs& args) {
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + kPatience;
  while (state_.index <= args.after) {
    if (!applied_.WaitFor(&mu_, end - sim::Now())) return {};
  }
  if (steps_.empty() || steps_.front().index > args.after + 1) {
    return {.steps = {{.kind = raft::ApplyMsg::Kind::kSnapshot,
                       .index = state_.index,
                       .data = labgob::Encode(state_)}}};
  }
  FetchReply reply;
  for (const raft::ApplyMsg& step : steps_) {
    if (step.index > args.after) reply.steps.push_back(step);
  }
  return reply;
}

void CoordServer::FetchSteps() {
  int64_t last = 0;
  for (size_t server = 0;; server = (server + 1) % servers_.size()) {
    while (true) {
      std::optional<FetchReply> reply =
          servers_[server].Call<FetchReply>("CoordServer.Fetch", FetchArgs{.after = last});
      if (!reply.has_value() || reply->steps.empty()) break;
      last = reply->steps.back().index;
      for (raft::ApplyMsg& step : reply->steps) apply_channel_->Send(std::move(step));
    }
    sim::SleepFor(kRoundPause);
  }
}

// ---- Sessions. ----

void CoordServer::WatchSessions() {
  while (true) {
    sim::SleepFor(kLookInterval);
    const bool is_leader = raft_->GetState().is_leader;
    std::vector<Request> ends;
    {
      sim::MutexLock lock(&mu_);
      if (is_leader) ends = EndSilentSessions();
      if (!is_leader) news_.clear();
    }
    for (const Request& end : ends) raft_->Start(labgob::Encode(end));
  }
}

std::vector<Request> CoordServer::EndSilentSessions() {
  std::vector<Request> ends;
  for (const auto& [id, session] : state_.sessions) {
    if (session.has_ended) continue;
    News& news = news_[id];
    if (news.number != session.last_number) news = {session.last_number, sim::Now()};
    if (sim::Now() - news.seen <= absl::Milliseconds(session.timeout_millis)) continue;
    // The end has the number of the client's next request. If that reaches the log first, the session
    // goes on.
    ends.push_back({.session = id, .number = session.last_number + 1, .ends = true});
  }
  return ends;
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
