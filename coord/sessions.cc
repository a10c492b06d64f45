// Part of Raftlab, under the MIT License (see LICENSE).
//
// Sessions.

#include <vector>

#include "coord/clerk.h"
#include "coord/coord_server.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace coord {

namespace {

constexpr absl::Duration kLookInterval = absl::Milliseconds(100);  // at the times of all sessions

}  // namespace

void Clerk::Close() {
  is_closed_ = true;
  Write({.session = session_, .ends = true});
}

void Clerk::KeepSession() {
  while (!is_closed_) {
    sim::SleepFor(timeout_ / 3);
    Write({.operations = {Sync()}, .session = session_});
  }
}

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

}  // namespace coord
