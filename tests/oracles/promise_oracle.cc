// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/promise_oracle.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_format.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

// The term comes first, as in the comparison of section 5.4.1.
std::string DescribeLogEnd(const SeenVote& vote) {
  if (vote.last_log_index == 0 && vote.last_log_term == 0) return "request shows an empty log";
  return absl::StrFormat("last entry has term %d (index %d)", vote.last_log_term,
                         vote.last_log_index);
}

}  // namespace

using sim::NodeId;

// ---- Events that reach a server. ----

void PromiseOracle::Arrived(NodeId node, const SeenAppend& append, Moment now) {
  Server& server = Of(node);
  int64_t index = append.prev_log_index;
  for (const SeenEntry& entry : append.entries) {
    server.entries.try_emplace({++index, entry.term}, now);
  }
  server.newest_leader = std::max(server.newest_leader, append.term);

  // A leader of a later term may make the server delete entries that conflict with the leader's
  // log. The server may also delete them when only prevLogTerm shows the conflict.
  if (!server.promise.has_value() || append.term < server.promise->term) return;
  const Promise& promise = *server.promise;
  if (append.term == promise.term && promise.kind != Promise::Kind::kCampaigned) return;
  const int64_t at = std::min(append.through(), promise.end.index);
  if (at < append.prev_log_index || at == 0) return;
  if (logs_.TermAt(at, promise.end) != append.TermOf(at)) server.promise.reset();
}

void PromiseOracle::Arrived(NodeId node, const SeenSnapshot& snapshot, Moment now) {
  Server& server = Of(node);
  server.newest_leader = std::max(server.newest_leader, snapshot.term);
  const Position last{snapshot.last_included_index, snapshot.last_included_term};
  if (server.snapshots.empty() || server.snapshots.back().first < last.index) {
    server.snapshots.emplace_back(last.index, now);
  }
  Compacted(node, last.index);

  // Figure 13, rules 6 and 7: the entries after the snapshot stay if the log contains the
  // snapshot's last entry. Otherwise the server discards the whole log.
  if (!server.promise.has_value() || snapshot.term < server.promise->term) return;
  const Position end = server.promise->end;
  const bool agree = last.index <= end.index
                         ? last.index >= 1 && logs_.TermAt(last.index, end) == last.term
                         : logs_.TermAt(end.index, last) == end.term;
  if (!agree) server.promise.reset();
}

void PromiseOracle::Compacted(NodeId node, int64_t index) {
  int64_t& compacted = Of(node).compacted;
  compacted = std::max(compacted, index);
}

// The server may not have saved entries that it had not acknowledged.
void PromiseOracle::Restarted(NodeId node) {
  std::optional<Promise>& promise = Of(node).promise;
  if (promise.has_value() && promise->kind != Promise::Kind::kAcknowledged) promise.reset();
}

// ---- Messages that a server sends. ----

void PromiseOracle::Promised(NodeId node, const Promise& promise) {
  Server& server = Of(node);
  // The message may have left late. It proves nothing if the server has meanwhile heard from a
  // leader that can make it delete entries.
  const bool campaigned = promise.kind == Promise::Kind::kCampaigned;
  if (server.newest_leader > promise.term || (campaigned && server.newest_leader == promise.term)) {
    return;
  }
  const auto reach = [](const Promise& made) {
    return std::make_tuple(made.end.term, made.end.index,
                           made.kind == Promise::Kind::kAcknowledged);
  };
  if (server.promise.has_value() && reach(*server.promise) >= reach(promise)) return;
  server.promise = promise;
}

void PromiseOracle::Sent(NodeId leader, NodeId to, const SeenAppend& append, Moment now) {
  if (append.entries.empty()) return;
  Promised(leader, {.kind = Promise::Kind::kSent,
                    .end = {append.through(), append.last_term()},
                    .term = append.term,
                    .to = to,
                    .at = now});
}

std::string PromiseOracle::Describe(const Promise& promise) {
  switch (promise.kind) {
    case Promise::Kind::kAcknowledged:
      return absl::StrFormat(
          "acknowledged entries through index %d of term %d to n%d in term %d at %.3f s",
          promise.end.index, promise.end.term, promise.to, promise.term, Seconds(promise.at));
    case Promise::Kind::kSent:
      return absl::StrFormat(
          "sent entries through index %d of term %d as leader of term %d to n%d at %.3f s",
          promise.end.index, promise.end.term, promise.term, promise.to, Seconds(promise.at));
    case Promise::Kind::kCampaigned:
      return absl::StrFormat(
          "asked for votes in term %d with a log through index %d of term %d at %.3f s",
          promise.term, promise.end.index, promise.end.term, Seconds(promise.at));
  }
  return "";
}

// Terms order the actions of a server, however late its messages leave. So the server acknowledged
// the entry before it became a candidate in a later term. Its log holds the promised entry and ends
// there or later, and terms in a log never decrease.
void PromiseOracle::Campaigned(NodeId candidate, const SeenVote& vote, Moment now) {
  const std::optional<Promise>& promise = Of(candidate).promise;
  const Position end{vote.last_log_index, vote.last_log_term};
  if (promise.has_value() && promise->term < vote.term) {
    const bool holds = end.index == promise->end.index
                           ? end.term == promise->end.term
                           : end.index > promise->end.index && end.term >= promise->end.term;
    if (!holds) {
      FailForMessage(
          raft_rules::kKeepEntries, {promise->at},
          absl::StrFormat("n%d %s, and now, at %.3f s, asks for votes in term %d with a log that "
                          "ends at index %d of term %d",
                          candidate, Describe(*promise), Seconds(now), vote.term, end.index,
                          end.term),
          {.citation = "Either the request is wrong, or it lost or never stored these entries. "
                       "Only a conflict with a leader's entry removes entries (Figure 2, "
                       "AppendEntries, rule 3), and entries are persistent."});
    }
  }
  if (end.index < 1 || end.index > kLargestIndex) return;
  Promised(candidate, {.kind = Promise::Kind::kCampaigned,
                       .end = end,
                       .term = vote.term,
                       .to = candidate,
                       .at = now});
}

// Within one term, the vote surely came after the promise only if the candidate asked for the vote
// after the promise had left.
void PromiseOracle::Granted(NodeId voter, NodeId candidate, const SeenVote& vote, Moment asked,
                            Moment now) {
  const std::optional<Promise>& promise = Of(voter).promise;
  if (!promise.has_value()) return;
  const bool before =
      promise->term < vote.term || (promise->term == vote.term && promise->at.event < asked.event);
  if (!before) return;
  if (std::make_pair(vote.last_log_term, vote.last_log_index) >=
      std::make_pair(promise->end.term, promise->end.index)) {
    return;
  }
  FailForMessage(
      raft_rules::kUpToDate, {promise->at},
      absl::StrFormat("n%d granted n%d its vote in term %d at %.3f s, though the candidate's %s, "
                      "and the voter must have an entry of term %d (index %d)",
                      voter, candidate, vote.term, Seconds(now), DescribeLogEnd(vote),
                      promise->end.term, promise->end.index),
      {.advice = absl::StrFormat("The voter %s.", Describe(*promise)),
       .citation =
           "A server votes only for a candidate with a log at least as up-to-date as its own: the "
           "later last term wins, and with equal terms the longer log (section 5.4.1)."});
}

void PromiseOracle::WouldVote(NodeId voter, NodeId candidate, const SeenVote& question,
                              Moment arrived, Moment now) const {
  const std::optional<Promise>& promise = servers_[voter].promise;
  if (!promise.has_value() || promise->at.event >= arrived.event) return;
  if (std::make_pair(question.last_log_term, question.last_log_index) >=
      std::make_pair(promise->end.term, promise->end.index)) {
    return;
  }
  FailForMessage(
      raft_rules::kUpToDate, {promise->at},
      absl::StrFormat("n%d granted a PreVote from n%d for term %d at %.3f s, though the "
                      "candidate's %s, and the voter must have an entry of term %d (index %d)",
                      voter, candidate, question.term, Seconds(now), DescribeLogEnd(question),
                      promise->end.term, promise->end.index),
      {.advice = absl::StrFormat("The voter %s.", Describe(*promise)),
       .citation = "Grant a PreVote only if the server would really vote for the candidate, so "
                   "compare the logs here too (section 5.4.1)."});
}

// An entry can come into a log in three ways. A leader sent it, a snapshot covers it, or the server
// itself created it as leader of its term. In the last case no message shows the time.
std::optional<Moment> PromiseOracle::CanHoldSince(NodeId node, Position position) const {
  if (elections_.MayHaveLed(position.term, node)) return Moment{};
  const Server& server = servers_[node];
  std::optional<Moment> since;
  if (const auto entry = server.entries.find(position); entry != server.entries.end()) {
    since = entry->second;
  }
  const auto snapshot =
      std::lower_bound(server.snapshots.begin(), server.snapshots.end(), position.index,
                       [](const auto& through, int64_t index) { return through.first < index; });
  if (snapshot != server.snapshots.end() &&
      (!since.has_value() || snapshot->second.event < since->event)) {
    since = snapshot->second;
  }
  return since;
}

// A success without entries never fails the run. In some Rafts, followers answer every heartbeat
// with success, and leaders ignore these replies. If the follower cannot hold the previous entry,
// the reply just does not count as an acknowledgement.
bool PromiseOracle::Acknowledged(NodeId node, NodeId leader, const SeenAppend& append, Moment now) {
  const Position previous{append.prev_log_index, append.prev_log_term};
  const bool held = previous.index == 0 || CanHoldSince(node, previous).has_value();
  if (append.entries.empty()) return held;
  if (!held) {
    FailForMessage(
        raft_rules::kPreviousEntry, {},
        absl::StrFormat("n%d accepted AppendEntries from n%d, with prevLogIndex %d and prevLogTerm "
                        "%d, in term %d at %.3f s, but cannot hold entry %d of term %d: no "
                        "AppendEntries delivered it, and no snapshot covers it",
                        node, leader, previous.index, previous.term, append.term, Seconds(now),
                        previous.index, previous.term),
        {.citation = "A follower rejects the request unless its log has an entry at prevLogIndex "
                     "with the term prevLogTerm (Figure 2, AppendEntries, rule 2)."});
  }
  const Position end{append.through(), append.last_term()};
  const std::optional<Moment> since = CanHoldSince(node, end);
  if (since.has_value() && since->event > 0 && saves_.NothingSince(node, since->event)) {
    FailForMessage(
        raft_rules::kSaveEntries, {*since},
        absl::StrFormat("n%d acknowledged entries through index %d of term %d to n%d in term %d at "
                        "%.3f s, and has saved nothing since that entry first reached it at %.3f "
                        "s, but a success promises all entries of its request",
                        node, end.index, end.term, leader, append.term, Seconds(now),
                        Seconds(*since)),
        {.citation = "The log is persistent state, saved before replying (Figure 2)."});
  }
  Promised(node, {.kind = Promise::Kind::kAcknowledged,
                  .end = end,
                  .term = append.term,
                  .to = leader,
                  .at = now});
  return true;
}

// The request arrived after the promise had left, so the server held the promised entry when it
// checked prevLogIndex. The server may refuse a prevLogIndex that it has committed or compacted.
void PromiseOracle::Refused(NodeId node, NodeId leader, const SeenAppend& append, int64_t committed,
                            Moment arrived, Moment now) {
  const Server& server = Of(node);
  if (!server.promise.has_value()) return;
  const Promise& promise = *server.promise;
  const int64_t index = append.prev_log_index;
  if (append.term < promise.term || arrived.event <= promise.at.event ||
      index > promise.end.index || index < committed) {
    return;
  }
  if (index > 0 ? index <= server.compacted : server.compacted > 0) return;
  if (index > 0) {
    // An unknown term is 0, and so is the prevLogTerm that a heartbeat omits.
    const int64_t held_term = logs_.TermAt(index, promise.end);
    if (held_term == 0 || held_term != append.prev_log_term) return;
  }
  FailForMessage(
      raft_rules::kKeepEntries, {promise.at},
      absl::StrFormat(
          "n%d %s, and now, at %.3f s, rejects prevLogIndex %d (term %d) from n%d in term %d", node,
          Describe(promise), Seconds(now), index, append.prev_log_term, leader, append.term),
      {.citation = "Either its check of this entry is wrong, or it lost or never stored the entry. "
                   "Only a conflict with a leader's entry removes entries (Figure 2, "
                   "AppendEntries, rule 3), and entries are persistent."});
}

}  // namespace tests
