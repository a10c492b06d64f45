// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/own_calls.h"

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "sim/world/scripted_run.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

void FailForOwnCall(sim::NodeId leader, const std::string& method, const std::string& evidence) {
  sim::FailUnlessExcused(
      raft_rules::kNoOwnHeartbeat,
      absl::StrFormat("the leader n%d uses %s in place of AppendEntries: %s", leader, method,
                      evidence),
      {.citation = "In this lab, heartbeats, entries and the commit index must be sent in "
                   "AppendEntries (Figure 2), because the tests cannot read a custom RPC."});
}

}  // namespace

void OwnCalls::Left(const labrpc::Call& call, int64_t term) {
  const sim::Nanos now = sim::MachineTime(call.from, call.sent_at);
  std::optional<Calls>& calls = sent_[call.from];
  if (!calls.has_value() || calls->term != term) {
    calls = {.leader = call.from, .term = term, .first = now};
  }
  calls->method = call.method;
  calls->last = now;
}

void OwnCalls::Arrived(const labrpc::Call& call, int64_t term) {
  received_[call.to] = {.leader = call.from, .term = term, .method = call.method};
}

void OwnCalls::CheckHeartbeats(sim::NodeId leader, int64_t term) const {
  const std::optional<Calls>& calls = sent_[leader];
  if (!calls.has_value() || calls->term != term) return;
  if (absl::Nanoseconds(calls->last - calls->first) < raft_rules::kNoOwnHeartbeat.time()) return;
  FailForOwnCall(leader, calls->method,
                 "it has sent no AppendEntries for " + raft_rules::kNoOwnHeartbeat.Shown());
}

bool OwnCalls::CheckCommit(sim::NodeId follower, int64_t term, int64_t index) const {
  const std::optional<Calls>& calls = received_[follower];
  if (!calls.has_value() || calls->term < term) return false;
  FailForOwnCall(calls->leader, calls->method,
                 absl::StrFormat("n%d applied index %d, which no AppendEntries has committed",
                                 follower, index));
  return true;
}

}  // namespace tests
