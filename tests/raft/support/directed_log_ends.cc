// Part of Raftlab, under the MIT License (see LICENSE).
//
// Director's ways to learn how a server's log ends. A test cannot read a server's memory or decode its
// disk, but a server that hears no leader names its last entry when it asks for votes.

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

// The page fixes no names for the fields of a pre-vote, so these are the usual ones.
struct NamedLogEnd {
  int64_t last_log_index = 0;
  int64_t last_index = 0;
  int64_t lastLogIndex = 0;
  int64_t lastIndex = 0;
  int64_t last_log_term = 0;
  int64_t last_term = 0;
  int64_t lastLogTerm = 0;
  int64_t lastTerm = 0;

  int64_t index() const { return std::max({last_log_index, last_index, lastLogIndex, lastIndex}); }
  int64_t term() const { return std::max({last_log_term, last_term, lastLogTerm, lastTerm}); }
};
BOOST_DESCRIBE_STRUCT(NamedLogEnd, (),
                      (last_log_index, last_index, lastLogIndex, lastIndex, last_log_term,
                       last_term, lastLogTerm, lastTerm))

// The best log end in the server's requests. A pre-vote may be a retry from before the log's last
// change, and such a retry names a worse one.
std::optional<VoteRequest> BestLogEnd(std::span<const Call> sent, int server) {
  std::optional<std::pair<int64_t, int64_t>> best;
  for (const Call& call : sent) {
    if (call.from != server || !IsRequest(call)) continue;
    const NamedLogEnd end = labgob::Decode<NamedLogEnd>(call.args).value_or(NamedLogEnd());
    // A pre-vote may only ask whether the others still hear a leader, and leave these fields unset.
    if (end.index() <= 0 || end.term() <= 0) continue;
    best = std::max(best, std::optional(std::pair(end.term(), end.index())));
  }
  if (!best.has_value()) return std::nullopt;
  return VoteRequest{.last_log_index = best->second, .last_log_term = best->first};
}

// A condition that stores the candidate's last RequestVote from now on in `request`.
std::function<bool()> AsksForVotes(const Director& director, int candidate,
                                   std::optional<VoteRequest>& request) {
  return [&sent = director.sent(), candidate, &request, next = director.sent().size()]() mutable {
    for (; next < sent.size(); ++next) {
      if (sent[next].from != candidate || !IsRequest(sent[next], kRequestVote)) continue;
      request = ReadVoteRequest(sent[next]);
    }
    return request.has_value();
  };
}

}  // namespace

VoteRequest Director::AwaitVoteRequest(int candidate) {
  LoseAll();
  std::optional<VoteRequest> request;
  AwaitVotes(candidate, {}, AsksForVotes(*this, candidate, request),
             absl::StrFormat("n%d, which receives nothing, asked for votes", candidate));
  return *request;
}

// A RequestVote is the better evidence, because the oracles check it, too. So a pre-vote counts only
// after the time in which the server must have begun a new round.
std::optional<VoteRequest> Director::TryAwaitLogEnd(int server) {
  LoseAll();
  const size_t from = sent_.size();
  std::optional<VoteRequest> request;
  if (TryAwait(AsksForVotes(*this, server, request), raft_rules::kTimerRuns.time())) return request;
  return BestLogEnd(std::span(sent_).subspan(from), server);
}

VoteRequest Director::AwaitLogEnd(int server) {
  const std::optional<VoteRequest> end = TryAwaitLogEnd(server);
  return end.has_value() ? *end : AwaitVoteRequest(server);
}

bool Director::EndsWithSentEntry(int candidate, const VoteRequest& request, int64_t index) const {
  const int64_t last = request.last_log_index;
  const auto carries_last = [&](const Call& call) {
    if (call.to != candidate || !IsRequest(call, kAppendEntries)) return false;
    const AppendRequest append = ReadAppendRequest(call);
    if (last <= append.prev_log_index || last > append.last_index()) return false;
    const auto position = static_cast<size_t>(last - append.prev_log_index - 1);
    return append.entries[position].term == request.last_log_term;
  };
  return last > index && LastSent(carries_last) != nullptr;
}

std::optional<Director::Overwritten> Director::OverwriteTail() {
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
  const int follower = cluster_.AwaitOneLeader();
  const int leader = cluster_.After(follower);
  const int other = cluster_.After(follower, 2);
  LoseAll();
  std::optional<Taken> own;
  for (int i = 0; i < 8; ++i) own = Give(follower);
  if (!own.has_value()) return std::nullopt;
  Elect(leader, {other});
  const std::optional<Taken> entry = Give(leader);
  if (!entry.has_value()) return std::nullopt;
  if (entry->index >= own->index) {
    TryAgain("the new leader's log was the shorter one");
    return std::nullopt;
  }
  Follow(leader, {other, follower});
  const auto acknowledged = [&] {
    return HasAcknowledged(follower, leader, entry->term, entry->index);
  };
  if (!TryAwait(acknowledged, absl::Seconds(5), "the old leader accepted a conflicting entry"))
    return std::nullopt;
  return Overwritten{leader, follower, own->index, *entry};
}

void Director::CheckOverwritten(const Overwritten& overwritten, std::string_view since) {
  const auto& [leader, follower, end, entry] = overwritten;
  const VoteRequest request = AwaitLogEnd(follower);
  if (request.last_log_index == entry.index && request.last_log_term == entry.term) return;
  if (EndsWithSentEntry(follower, request, entry.index)) return;
  sim::Explanation explanation = {
      .advice = std::string(since),
      .citation =
          "Delete the conflicting entry and all that follow it (Figure 2, AppendEntries, rule 3)."};
  explanation.Advise(
      absl::StrFormat("Now it asks for votes with a log that ends at index %d of term %d instead "
                      "of index %d of term %d.",
                      request.last_log_index, request.last_log_term, entry.index, entry.term));
  cluster_.Accuse(
      follower, raft_rules::kConflict,
      absl::StrFormat("n%d's log ended at index %d when it acknowledged entry %d of term "
                      "%d from n%d, which conflicts with its own",
                      follower, end, entry.index, entry.term, leader),
      std::move(explanation));
}

}  // namespace tests
