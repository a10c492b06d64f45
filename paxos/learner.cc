// Part of Raftlab, under the MIT License (see LICENSE).
//
// The learner.

#include <algorithm>
#include <optional>

#include "paxos/paxos.h"
#include "sim/sim.h"

namespace paxos {

LearnReply Paxos::Learn(const LearnArgs& args) {
  Decide(args.slot, args.value);
  sim::MutexLock lock(&mu_);
  HearDone(args.done);
  return {.done = state_.done};
}

void Paxos::Announce(int64_t slot, const std::string& value) {
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    if (peer != me_) sim::Go("teacher", [this, peer, slot, value] { Teach(peer, slot, value); });
  }
  Decide(slot, value);
}

void Paxos::Decide(int64_t slot, const std::string& value) {
  {
    sim::MutexLock lock(&mu_);
    if (slot < FirstKept() || !decided_.insert(slot).second) return;
  }
  decisions_->Send({.slot = slot, .value = value});
}

void Paxos::Teach(int peer, int64_t slot, const std::string& value) {
  for (absl::Duration pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    LearnArgs args{.slot = slot, .value = value};
    {
      sim::MutexLock lock(&mu_);
      if (slot < FirstKept()) return;
      args.done = state_.done;
    }
    const std::optional<LearnReply> reply = peers_[peer].Call<LearnReply>("Paxos.Learn", args);
    if (reply.has_value()) {
      sim::MutexLock lock(&mu_);
      return HearDone(reply->done);
    }
    sim::SleepFor(pause);
  }
}

}  // namespace paxos
