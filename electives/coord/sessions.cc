// Part of Raftlab, under the MIT License (see LICENSE).
//
// [5B] Sessions. A clerk writes signs of life into the log, and the leader ends the sessions that
// stay silent. The leader's clock only proposes the end. The end itself is an entry of the log,
// because all servers must remove the ephemeral nodes at the same place.

#include <vector>

#include "coord/clerk.h"
#include "coord/coord_server.h"
#include "coord/state.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace coord {

namespace {

// The leader looks for silent sessions this often.
constexpr absl::Duration kLookInterval = absl::Milliseconds(100);

}  // namespace

// ---- The clerk. ----

void Clerk::KeepSession() {
  sim::MutexLock lock(&mu_);
  while (!is_closed_) {
    Pause(timeout_ / 3);  // leaves time for retries
    Write({.operations = {Sync()}, .session = session_});
  }
}

void Clerk::Close() {
  sim::MutexLock lock(&mu_);
  is_closed_ = true;
  Write({.session = session_, .ends = true});
}

void Clerk::BeginTurn() {
  while (is_writing_) turn_ended_.Wait(&mu_);
  is_writing_ = true;
}

void Clerk::EndTurn() {
  is_writing_ = false;
  turn_ended_.WakeOne();
}

// ---- The leader. ----

void CoordServer::WatchSessions() {
  while (true) {
    sim::SleepFor(kLookInterval);
    const bool is_leader = raft_->GetState().is_leader;
    std::vector<Request> ends;
    {
      sim::MutexLock lock(&mu_);
      if (is_leader) {
        ends = EndSilentSessions();
      } else {
        news_.clear();  // as a new leader, this server gives each client its full time
      }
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
    // The end has the number of the client's next request. If that request reaches the log first,
    // the end counts as a duplicate, and the session goes on.
    ends.push_back({.session = id, .number = session.last_number + 1, .ends = true});
  }
  return ends;
}

// ---- The state machine. ----

bool State::HasEnded(int64_t session) const {
  const auto found = sessions.find(session);
  return found != sessions.end() && found->second.has_ended;
}

std::vector<Answer> State::RefusalsOf(const Request& request) const {
  const Answer refusal{.code = Code::kSessionEnded, .zxid = tree.zxid};
  return std::vector<Answer>(request.operations.size(), refusal);
}

}  // namespace coord
