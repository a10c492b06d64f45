// Part of Raftlab, under the MIT License (see LICENSE).
//
// Observers.

#include <optional>
#include <utility>

#include "coord/coord_server.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace coord {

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

}  // namespace coord
