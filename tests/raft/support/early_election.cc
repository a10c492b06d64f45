// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/early_election.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"

namespace tests {

bool BlameOrTryAgain(Cluster& cluster, Director& director, const EarlyElection& election) {
  const auto stood = std::ranges::find_if(director.sent(), [&](const labrpc::Call& call) {
    return call.from == election.follower && IsRequest(call, kRequestVote) &&
           ReadVoteRequest(call).term > election.term;
  });
  SIM_CHECK(stood != director.sent().end(), "the follower has not started an election");
  sim::Nanos heard = 0;  // when the last request that reached the follower was sent
  sim::Nanos led = 0;    // when the leader last called any server
  int unanswered = 0;
  for (const labrpc::Call& call : std::span(director.sent().begin(), stood)) {
    if (call.from != election.leader || call.method != kAppendEntries) continue;
    led = std::max(led, call.sent_at);
    if (call.to != election.follower) continue;
    // One request may still be in flight. With more of them, the follower's handler is slow.
    unanswered = IsReply(call) ? 0 : unanswered + 1;
    if (unanswered != 1) heard = std::max(heard, call.sent_at);
  }

  const sim::Rule& rate = raft_rules::kHeartbeatRate;
  const absl::Duration interval = absl::Seconds(1) / rate.count();
  const absl::Duration silence = absl::Nanoseconds(stood->sent_at - heard);
  if (silence <= interval) {
    sim::Failure failure = sim::FailureOf(
        raft_rules::kTimerReset,
        absl::StrFormat("n%d started an election only %.1f ms after an AppendEntries from "
                        "n%d, the leader of term %d",
                        election.follower, absl::ToDoubleMilliseconds(silence), election.leader,
                        election.term),
        election.explanation);
    failure.diagnosis.servers = {cluster.NodeOf(election.follower)};
    cluster.Fail(std::move(failure));
  }
  if (silence <= absl::Seconds(1) / rate.count(1)) {
    return director.TryAgain("the leader kept up its heartbeats to the follower");
  }
  // A leader that calls nobody may have stepped down.
  const bool still_leads = absl::Nanoseconds(stood->sent_at - led) <= interval;
  sim::Failure failure = sim::FailureOf(
      still_leads ? rate : raft_rules::kLeaderStays,
      absl::StrFormat("n%d, the leader of term %d, sent n%d no heartbeat for %d ms, from %.3f s "
                      "until n%d started an election",
                      election.leader, election.term, election.follower,
                      absl::ToInt64Milliseconds(silence), Seconds(heard), election.follower),
      {.advice = absl::StrFormat(
           "A leader must send each follower %d heartbeats per second, even while its calls fail.",
           rate.count())});
  failure.diagnosis = {.step = raft_guesses::kSilentLeader.Text(),
                       .servers = {election.leader, election.follower}};
  cluster.Fail(std::move(failure));
}

}  // namespace tests
