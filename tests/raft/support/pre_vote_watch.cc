// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/pre_vote_watch.h"

#include <utility>

#include "tests/raft/wire.h"

namespace tests {

void PreVoteWatch::Observe(const labrpc::Call& call, bool is_own, sim::Nanos now) {
  // A server that has its pre-votes asks for votes within this time.
  constexpr sim::Nanos kPreVoteToVote = 100'000'000;
  // A server that has been silent for this long no longer leads.
  constexpr sim::Nanos kLeaderSilence = 1'000'000'000;
  Server& server = servers_[call.from];
  const auto is_recent = [now](std::optional<sim::Nanos> time, sim::Nanos limit) {
    return time.has_value() && now - *time < limit;
  };
  if (IsRequest(call, kAppendEntries)) server.led_at = now;
  if (is_own && IsReply(call)) server.own_reply_at = now;
  if (is_own && IsRequest(call)) {
    server.has_polled = true;
    if (!is_recent(server.led_at, kLeaderSilence)) has_seen_poll_ = true;
  }
  if (!IsRequest(call, kRequestVote)) return;
  const int64_t term = ReadVoteRequest(call).term;
  if (std::exchange(server.stood_in, term) == term) return;  // the same election
  has_seen_election_ = true;
  if (!std::exchange(server.has_polled, false)) has_seen_plain_election_ = true;
  if (is_recent(server.own_reply_at, kPreVoteToVote)) expects_pre_votes_ = true;
}

}  // namespace tests
