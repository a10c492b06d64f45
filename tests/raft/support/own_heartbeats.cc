// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/own_heartbeats.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/rules.h"
#include "tests/raft/wire.h"

namespace tests {

void OwnHeartbeats::Decided(const labrpc::Call& call, bool travels) {
  const sim::Nanos now = cluster_.world().now();
  stirred_[IsRequest(call) ? call.from : call.to] = now;
  if (!IsRequest(call, kAppendEntries) && !IsRequest(call, kInstallSnapshot)) return;
  led_[call.from] = now;
  if (travels) {
    open_.emplace(call.from, call.to);
  } else {
    open_.erase({call.from, call.to});
  }
}

bool OwnHeartbeats::Stops(const labrpc::Call& call) {
  const sim::Nanos now = cluster_.world().now();
  const auto led = led_.find(call.from);
  const bool leads = led != led_.end() &&
                     absl::Nanoseconds(now - led->second) < raft_rules::kNoOwnHeartbeat.time();
  if (IsRequest(call)) {
    stirred_[call.from] = now;
    return leads && call.method == method_ && !open_.contains({call.from, call.to});
  }
  // A server that is no voter never stands.
  if (!leads || !method_.empty() || cluster_.has_founders()) return false;
  const sim::Nanos since =
      std::max(stirred_.try_emplace(call.to, now).first->second, cluster_.calm_since());
  if (absl::Nanoseconds(now - since) <= raft_rules::kTimerRuns.time()) return false;
  method_ = call.method;
  cluster_.FailUnlessExcused(
      raft_rules::kNoOwnHeartbeat,
      absl::StrFormat("the leader n%d uses %s in place of AppendEntries: n%d received only this "
                      "RPC for %s, and did not start an election",
                      call.from, method_, call.to, raft_rules::kTimerRuns.Shown()),
      {.advice = "In this lab, each heartbeat is an AppendEntries, because the tests cannot read "
                 "an RPC of your own."});
  return false;
}

}  // namespace tests
