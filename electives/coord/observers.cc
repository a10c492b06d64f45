// Part of Raftlab, under the MIT License (see LICENSE).
//
// [5D] Observers. An observer is a server without a Raft. It has a copy of the tree and answers
// clients, but it has no vote, so no write waits for it. It asks the other servers for the steps
// that they have executed. Those steps are committed, so any server may hand them out.

#include <optional>
#include <utility>

#include "coord/coord_server.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace coord {

namespace {

// A server keeps this many steps. An observer that is further behind gets a snapshot.
constexpr size_t kMostSteps = 100;

}  // namespace

// ---- A server with a Raft. ----

void CoordServer::KeepForObservers(const raft::ApplyMsg& msg) {
  state_.index = msg.index;
  steps_.push_back(msg);
  if (steps_.size() > kMostSteps) steps_.pop_front();
}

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

// ---- The observer. ----

void CoordServer::FetchSteps() {
  int64_t last = 0;
  for (size_t server = 0;; server = (server + 1) % servers_.size()) {
    // A server without news may be cut off from the others, so the observer goes to the next one.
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

}  // namespace coord
