// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/log_oracle.h"

#include <iterator>

#include "absl/strings/str_format.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

constexpr std::string_view kInVoteRequest = "RequestVote";
constexpr std::string_view kInAppend = "AppendEntries";
constexpr std::string_view kInSnapshot = "InstallSnapshot";

}  // namespace

using sim::NodeId;

std::string InWords(Position position) {
  if (position == Position()) return "index 0";
  return absl::StrFormat("index %d of term %d", position.index, position.term);
}

void LogOracle::Campaigned(NodeId candidate, const SeenVote& vote, Moment now) {
  campaigns_.try_emplace({vote.term, candidate},
                         Campaign{{vote.last_log_index, vote.last_log_term}, now});
}

// The leader's log must also hold the last entry that it named as a candidate.
void LogOracle::Elected(NodeId leader, int64_t term, Moment now) {
  const auto campaign = campaigns_.find({term, leader});
  if (campaign == campaigns_.end()) return;
  const Position end = campaign->second.end;
  const Claim claim{end, campaign->second.at, kInVoteRequest};
  if (end.index >= 1 && end.index <= kLargestIndex && end.term >= 1) {
    CheckHolds(leader, term, logs_[term], claim, now);
  }
  for (size_t i = committed_.size(); i > 0; --i) {
    if (committed_[i - 1].by_term == 0 || committed_[i - 1].by_term >= term) continue;
    if (end.index < static_cast<int64_t>(i)) {
      FailCompleteness(leader, term, static_cast<int64_t>(i), claim, now);
    }
    return;
  }
}

void LogOracle::Sent(NodeId leader, const std::shared_ptr<const SeenAppend>& append, Moment now) {
  LeaderLog& log = logs_[append->term];
  if (log.last == append) return;  // the same message to another follower
  int64_t index = append->prev_log_index;
  int64_t previous_term = append->prev_log_term;
  if (index > 0) has_seen_previous_entry_ = true;
  // A leader may omit prevLogTerm in heartbeats if it ignores their replies.
  const bool says_nothing = append->entries.empty() && previous_term < 1;
  if (index > 0 && !says_nothing) {
    CheckHolds(leader, append->term, log, {{index, previous_term}, now, kInAppend}, now);
  }
  if (index < log.checked_from || index > log.checked_from + std::ssize(log.checked)) {
    log.checked_from = index;
    log.checked.clear();
  }
  for (const SeenEntry& entry : append->entries) {
    const Position position{++index, entry.term};
    const CheckedEntry check{entry.term, previous_term, entry.command};
    previous_term = entry.term;
    const auto place = static_cast<size_t>(index - log.checked_from - 1);
    if (place < log.checked.size() && log.checked[place] == check) continue;
    CheckEntry(leader, position, check.previous_term, entry, now);
    CheckHolds(leader, append->term, log, {position, now, kInAppend}, now);
    if (place == log.checked.size()) log.checked.push_back(check);
  }
  if (previous_term > append->term) {
    FailForMessage(
        raft_rules::kLogMatching, {},
        absl::StrFormat(
            "n%d, as leader of term %d, sent entry %d of term %d at %.3f s: no log holds entries "
            "from a later term than its server's currentTerm (section 5.3)",
            leader, append->term, index, previous_term, Seconds(now)));
  }
  log.last = append;
}

void LogOracle::Sent(NodeId leader, const SeenSnapshot& snapshot, Moment now) {
  if (snapshot.last_included_index < 1) return;
  const Position last{snapshot.last_included_index, snapshot.last_included_term};
  CheckHolds(leader, snapshot.term, logs_[snapshot.term], {last, now, kInSnapshot}, now);
}

void LogOracle::CheckEntry(NodeId leader, Position position, int64_t previous_term,
                           const SeenEntry& entry, Moment now) {
  if (entry.term < previous_term) {
    FailForMessage(
        raft_rules::kLogMatching, {},
        absl::StrFormat("n%d sent entry %d of term %d at %.3f s, right after an entry of term %d",
                        leader, position.index, entry.term, Seconds(now), previous_term),
        {.citation = "Terms in a log never decrease: a leader's entry replaces a conflicting entry "
                     "and all that follow it (Figure 2, AppendEntries, rule 3)."});
  }
  const auto [it, inserted] = entries_.try_emplace(position);
  Entry& first = it->second;
  if (inserted) {
    first = {previous_term, entry.command, entry.shown, leader, now};
    return;
  }
  if (first.command != entry.command) {
    FailForMessage(raft_rules::kLogMatching, {first.at},
                   absl::StrFormat("entry %d of term %d is %s in n%d's log, sent at %.3f s, but %s "
                                   "in n%d's log, sent at %.3f s",
                                   position.index, position.term, first.shown, first.by,
                                   Seconds(first.at), entry.shown, leader, Seconds(now)),
                   {.citation = "Log Matching (section 5.3): entries with the same index and term "
                                "store the same command."});
  }
  if (first.previous_term != previous_term) {
    FailForMessage(
        raft_rules::kLogMatching, {first.at},
        absl::StrFormat("entry %d of term %d follows entry %d of term %d in n%d's log, sent at "
                        "%.3f s, but follows entry %d of term %d in n%d's log, sent at %.3f s",
                        position.index, position.term, position.index - 1, first.previous_term,
                        first.by, Seconds(first.at), position.index - 1, previous_term, leader,
                        Seconds(now)),
        {.citation = "Log Matching (Figure 3): if two logs contain an entry with the same index "
                     "and term, they are identical in all entries up through it."});
  }
}

void LogOracle::CheckHolds(NodeId leader, int64_t leader_term, LeaderLog& log, const Claim& claim,
                           Moment now) {
  const Position position = claim.entry;
  const auto next = log.terms.empty() || log.terms.rbegin()->first < position.index
                        ? log.terms.end()
                        : log.terms.lower_bound(position.index);
  if (next == log.terms.end() || next->first != position.index) {
    log.terms.emplace_hint(next, position.index, KnownTerm{position.term, claim});
  } else if (next->second.term != position.term) {
    FailAppendOnly(leader, leader_term, next->second, claim);
  }
  if (position.index > static_cast<int64_t>(committed_.size())) return;
  const CommittedEntry& committed = committed_[static_cast<size_t>(position.index - 1)];
  if (committed.term == 0 || committed.by_term >= leader_term) return;
  if (committed.term == position.term) return;
  FailCompleteness(leader, leader_term, position.index, claim, now);
}

std::string LogOracle::Describe(const Claim& claim) {
  return absl::StrFormat("its %s at %.3f s said that its log %s %s", claim.rpc, Seconds(claim.at),
                         claim.rpc == kInVoteRequest ? "ends at" : "has", InWords(claim.entry));
}

void LogOracle::FailAppendOnly(NodeId leader, int64_t leader_term, const KnownTerm& known,
                               const Claim& claim) {
  std::string earlier = Describe(known.source);
  if (known.source.entry.index != claim.entry.index) {
    earlier += ", an entry that comes after " + InWords({claim.entry.index, known.term});
  }
  FailWithHint(raft_rules::kAppendOnly, {known.source.at},
               absl::StrFormat("n%d, the leader of term %d, contradicts itself: %s, but %s", leader,
                               leader_term, earlier, Describe(claim)),
               {.citation = "Leader Append-Only (Figure 3): a leader never overwrites or deletes "
                            "entries in its log."},
               known.source.rpc == kInVoteRequest ? raft_guesses::kFalseLogEnd.Text() : "");
}

void LogOracle::FailCompleteness(NodeId leader, int64_t leader_term, int64_t index,
                                 const Claim& claim, Moment now) const {
  const CommittedEntry& committed = committed_[static_cast<size_t>(index - 1)];
  FailForMessage(
      raft_rules::kLeaderCompleteness, {committed.at, claim.at},
      absl::StrFormat(
          "n%d leads term %d at %.3f s without the committed entry at index %d%s, which was "
          "committed by the leader of term %d at the latest and which n%d applied at %.3f s: %s",
          leader, leader_term, Seconds(now), index,
          committed.term > 0 ? absl::StrFormat(" (term %d)", committed.term) : "",
          committed.by_term, committed.first_by, Seconds(committed.at), Describe(claim)),
      {.citation = "Leader Completeness (Figure 3): an entry committed in a given term is in the "
                   "logs of the leaders of all later terms."});
}

void LogOracle::Committed(NodeId first_by, int64_t index, int64_t term, Moment now) {
  if (index != static_cast<int64_t>(committed_.size()) + 1) return;
  committed_.push_back({.term = term > 0 ? TermInLogOf(term, index) : 0,
                        .by_term = term,
                        .first_by = first_by,
                        .at = now});
}

int64_t LogOracle::TermAt(int64_t index, Position end) const {
  while (end.index > index) {
    const auto entry = entries_.find(end);
    if (entry == entries_.end()) return 0;
    end = {end.index - 1, entry->second.previous_term};
  }
  return end.term;
}

int64_t LogOracle::TermOfNewestLeaderAt(int64_t index) const {
  if (logs_.empty()) return 0;
  const auto& terms = logs_.rbegin()->second.terms;
  const auto known = terms.lower_bound(index);
  return known == terms.end() ? 0 : TermAt(index, {known->first, known->second.term});
}

int64_t LogOracle::TermInLogOf(int64_t leader_term, int64_t index) {
  const auto log = logs_.find(leader_term);
  if (log == logs_.end()) return 0;
  auto& terms = log->second.terms;
  auto known = terms.lower_bound(index);
  if (known == terms.end()) return 0;
  // Keep each term that is found on the way, so that the next index is found at once.
  while (known->first > index) {
    const auto entry = entries_.find({known->first, known->second.term});
    if (entry == entries_.end()) return 0;
    known = terms.emplace_hint(known, known->first - 1,
                               KnownTerm{entry->second.previous_term, known->second.source});
  }
  return known->second.term;
}

}  // namespace tests
