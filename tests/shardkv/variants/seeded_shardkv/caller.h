// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the server of a Raft cluster that answers a request.

#ifndef RAFTLAB_SHARDKV_CALLER_H_
#define RAFTLAB_SHARDKV_CALLER_H_

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "labrpc/labrpc.h"
#include "shardkv/design.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace shardkv {

using Servers = std::vector<int>;

// Several fibers may share a caller.
class Caller {
 public:
  // Asks each server once. Returns the first reply that has `answered`.
  template <class Reply, class Args>
  std::optional<Reply> Round(const Servers& servers, const std::string& method, const Args& args) {
    using Arrival = std::pair<size_t, std::optional<Reply>>;
    const auto inbox = std::make_shared<sim::Channel<Arrival>>(servers.size());
    const auto [first, patience] = PlanRound(servers);
    size_t open = 0;
    for (size_t asked = 1; asked <= servers.size(); ++asked) {
      const size_t place = (first + asked - 1) % servers.size();
      sim::Go("call", [inbox, place, end = labrpc::ClientEnd(servers[place]), method, args] {
        inbox->Send({place, end.Call<Reply>(method, args)});
      });
      ++open;
      const bool is_last = asked == servers.size();
      const absl::Time deadline = sim::Now() + std::max(patience, absl::Seconds(is_last ? 1 : 0));
      while (open > 0) {
        std::optional<Arrival> arrival = inbox->ReceiveFor(deadline - sim::Now());
        if (!arrival) break;
        --open;
        if (arrival->second && arrival->second->answered) {
          sim::MutexLock lock(&mu_);
          first_[servers] = arrival->first;
          return std::move(arrival->second);
        }
        if (arrival->first == place && !is_last) break;
      }
    }
    return std::nullopt;
  }

  // A deposed leader may refuse for ever, so the next round begins behind it.
  void Distrust(const Servers& servers) {
    sim::MutexLock lock(&mu_);
    ++first_[servers];
    distrusts_ = true;
  }

 private:
  struct RoundPlan {
    size_t first = 0;
    absl::Duration patience = design::kCallPatience;
  };

  RoundPlan PlanRound(const Servers& servers) {
    sim::MutexLock lock(&mu_);
    if (std::exchange(distrusts_, false)) {
      // A refusal needs no entry, so it would overtake the result if all servers were asked at once.
      return {first_[servers], std::max(design::kCallPatience, absl::Milliseconds(100))};
    }
    if (design::kFirstServer == design::First::kLastGood) return {first_[servers]};
    if (design::kFirstServer == design::First::kLowest) return {0};
    return {static_cast<size_t>(sim::Random::Int(0, 1000))};
  }

  sim::Mutex mu_;  // guards all fields
  std::map<Servers, size_t> first_;
  bool distrusts_ = false;
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CALLER_H_
