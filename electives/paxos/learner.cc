// Part of Raftlab, under the MIT License (see LICENSE).
//
// The learner (section 2.3). Only the proposer sees that a majority has accepted its proposal. So
// it tells all other servers.
// [PB] The same messages spread the news about calls of Done(), in both directions.

#include <algorithm>
#include <optional>

#include "paxos/paxos.h"
#include "sim/sim.h"

namespace paxos {

void Paxos::Announce(int64_t slot, const std::string& value) {
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    if (peer != me_) sim::Go("teacher", [this, peer, slot, value] { Teach(peer, slot, value); });
  }
  Decide(slot, value);
}

void Paxos::Teach(int peer, int64_t slot, const std::string& value) {
  for (absl::Duration pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    LearnArgs args{.slot = slot, .value = value};
    // [PB] If the slot is forgotten, the peer's service is done with it, too.
    {
      sim::MutexLock lock(&mu_);
      if (slot < FirstKept()) return;
      args.done = state_.done;
    }
    const std::optional<LearnReply> reply = peers_[peer].Call<LearnReply>("Paxos.Learn", args);
    if (reply.has_value()) {
      sim::MutexLock lock(&mu_);  // [PB]
      HearDone(reply->done);      // [PB]
      return;
    }
    sim::SleepFor(pause);
  }
}

LearnReply Paxos::Learn(const LearnArgs& args) {
  Decide(args.slot, args.value);
  LearnReply reply;
  // [PB] The reply has the news of both servers.
  {
    sim::MutexLock lock(&mu_);
    HearDone(args.done);
    reply.done = state_.done;
  }
  return reply;
}

void Paxos::Decide(int64_t slot, const std::string& value) {
  {
    sim::MutexLock lock(&mu_);
    if (slot < FirstKept()) return;  // [PB]
    if (!decided_.insert(slot).second) return;
  }
  // Send() waits for the service, and the service may call this server. So the mutex is free.
  decisions_->Send({.slot = slot, .value = value});
}

}  // namespace paxos
