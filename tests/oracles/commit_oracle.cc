// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/commit_oracle.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "report/guess.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

constexpr char kOwnTermRule[] =
    "A leader counts replicas only for entries from its own term; older ones are committed with "
    "them (section 5.4.2, Figure 8).";

}  // namespace

using sim::NodeId;

// ---- Leaders. ----

void CommitOracle::Acknowledged(int64_t term, NodeId leader, NodeId follower, int64_t through,
                                Moment now) {
  Majority& majority = majorities_[term];
  majority.leader = leader;
  Acknowledgement& known = majority.followers[follower];
  if (through <= known.through) return;
  known = {through, now};
  std::vector<int64_t> throughs;
  for (const auto& [node, acknowledged] : majority.followers) {
    throughs.push_back(acknowledged.through);
  }
  std::sort(throughs.begin(), throughs.end(), std::greater<>());
  const auto half = static_cast<size_t>(servers_.count / 2);
  if (throughs.size() >= half && half > 0) majority.with_leader = throughs[half - 1];
  if (throughs.size() >= half + 1) majority.without_leader = throughs[half];
  int64_t& led = Of(leader).has_led_through;
  led = std::max(led, majority.with_leader);
}

void CommitOracle::Refused(const labrpc::Call& call, const SeenAppend& append, Moment now) {
  Refusal& last = refusals_[call.to];
  const bool again = last.term == append.term && last.previous == append.prev_log_index;
  last = {.call = call.id,
          .leader = call.from,
          .term = append.term,
          .previous = append.prev_log_index,
          .through = append.through(),
          .times = again ? last.times + 1 : 1,
          .heard = again ? last.heard : 0,
          .at = now};
}

void CommitOracle::Tried(NodeId follower, int64_t term, std::optional<int64_t> previous) {
  Refusal& last = refusals_[follower];
  if (term == last.term && previous != last.previous) last.times = last.heard = 0;
}

void CommitOracle::ReplyArrived(NodeId follower, uint64_t call) {
  constexpr int64_t kWithoutEnd = raft_rules::kNextIndex.count();
  constexpr int kLeastHeard = 100;  // a leader cannot learn from lost refusals
  Refusal& last = refusals_[follower];
  if (last.call != call) return;
  if (++last.heard < kLeastHeard || last.times < kWithoutEnd) return;
  sim::Failure failure = sim::FailureOf(
      raft_rules::kNextIndex,
      absl::StrFormat("n%d rejected AppendEntries from n%d with prevLogIndex %d, %d times in a row",
                      follower, last.leader, last.previous, last.times),
      {.advice = "Either the follower should accept it, or the leader should try another index."});
  failure.diagnosis.marks = {{follower, sim::EventMark::On::kRequest, call}};
  sim::FailUnlessExcused(std::move(failure));
}

void CommitOracle::TookCommand(NodeId leader, int64_t term, int64_t index, Moment asked) {
  if (index < 1) return;
  std::optional<Unsaved>& unsaved = unsaved_[leader];
  if (unsaved.has_value() && unsaved->term == term &&
      saves_.NothingSince(leader, unsaved->given.event)) {
    return;
  }
  unsaved = {term, index, asked};
}

// A leader may send entries before it has saved them. Until then it does not count itself among the
// majority, since a committed entry must survive crashes.
int64_t CommitOracle::MayBeCommitted(int64_t term, const Majority& majority) const {
  const std::optional<Unsaved>& unsaved = unsaved_[majority.leader];
  if (!unsaved.has_value() || unsaved->term != term ||
      !saves_.NothingSince(majority.leader, unsaved->given.event)) {
    return majority.with_leader;
  }
  return std::max(majority.without_leader, std::min(majority.with_leader, unsaved->index - 1));
}

int64_t CommitOracle::MayBeCommittedThrough() const {
  int64_t through = known_committed_;
  for (const auto& [term, majority] : majorities_) {
    through = std::max(through, MayBeCommitted(term, majority));
  }
  return through;
}

int64_t CommitOracle::CommittedBy(int64_t index) const {
  for (auto it = majorities_.rbegin(); it != majorities_.rend(); ++it) {
    if (MayBeCommitted(it->first, it->second) >= index) return it->first;
  }
  return 0;
}

void CommitOracle::CheckLeaderCommit(NodeId leader, NodeId to, const SeenAppend& append,
                                     Moment now) {
  const int64_t index = append.leader_commit;
  if (index <= known_committed_ || servers_.count == 1) return;
  if (CommittedBy(index) == 0) {
    FailCommitted(absl::StrFormat("n%d told n%d at %.3f s, as leader of term %d, that its commit "
                                  "index is %d",
                                  leader, to, Seconds(now), append.term, index),
                  index, 0, append.term);
  }
  known_committed_ = index;
}

int64_t CommitOracle::CheckCommitted(NodeId node, int64_t index, int64_t term, Moment now) {
  if (servers_.count == 1) return 0;
  const int64_t by = CommittedBy(index);
  if (by == 0 && index > known_committed_) {
    FailCommitted(absl::StrFormat("n%d applied index %d at %.3f s", node, index, Seconds(now)),
                  index, term, std::max(term, newest_leader_));
  }
  known_committed_ = std::max(known_committed_, index);
  return by;
}

std::string CommitOracle::DescribeReplies(int64_t leader_term, int64_t index) const {
  std::string known =
      absl::StrFormat("no server has acknowledged an entry of term %d yet", leader_term);
  if (const auto found = majorities_.find(leader_term); found != majorities_.end()) {
    known = absl::StrFormat(
        "in term %d, led by n%d, %s", leader_term, found->second.leader,
        absl::StrJoin(found->second.followers, ", ", [](std::string* out, const auto& follower) {
          *out +=
              absl::StrFormat("n%d acknowledged index %d", follower.first, follower.second.through);
        }));
  }
  const auto has_acknowledged = [&](NodeId node) {
    const auto majority = majorities_.find(leader_term);
    if (majority == majorities_.end()) return false;
    const auto follower = majority->second.followers.find(node);
    return follower != majority->second.followers.end() && follower->second.through >= index;
  };
  for (NodeId node = servers_.first; node < servers_.end(); ++node) {
    const Refusal& refusal = refusals_[node];
    if (refusal.term != leader_term || refusal.through < index) continue;
    if (has_acknowledged(node)) continue;  // a retry has succeeded, so the refusal explains nothing
    known += absl::StrFormat(", and n%d rejected call #%d at %.3f s", node, refusal.call,
                             Seconds(refusal.at));
  }
  return known;
}

void CommitOracle::FailCommitted(const std::string& claim, int64_t index, int64_t entry_term,
                                 int64_t leader_term) const {
  for (auto it = majorities_.rbegin(); it != majorities_.rend(); ++it) {
    const auto& [term, majority] = *it;
    if (majority.with_leader < index) continue;
    const Unsaved& unsaved = *unsaved_[majority.leader];
    return FailForMessage(
        raft_rules::kSaveEntries, {unsaved.given},
        absl::StrFormat("%s, but n%d, the leader of term %d, has saved nothing since Start() gave "
                        "the entry index %d at %.3f s",
                        claim, majority.leader, term, unsaved.index, Seconds(unsaved.given)),
        {.advice = absl::StrFormat("Without the leader, no majority of the %d servers stores the "
                                   "entry: a crash could lose it.",
                                   servers_.count),
         .citation = "The log is persistent state: a leader saves an entry before it counts itself "
                     "(Figure 2; section 5.3)."});
  }
  // The rule goes by the server's own word. The explanation goes by the leader's log, if that is known.
  const bool is_called_old = entry_term > 0 && entry_term < newest_leader_;
  const int64_t logged_term = leader_term == newest_leader_ ? logs_.TermOfNewestLeaderAt(index) : 0;
  const bool is_old = is_called_old || (logged_term > 0 && logged_term < leader_term);
  const std::string known = DescribeReplies(leader_term, index);
  std::string terms;
  const bool is_misreported = entry_term > 0 && entry_term != logged_term;
  if (logged_term > 0 && (is_old || is_misreported)) {
    terms = absl::StrFormat("The leader's entry at that index has term %d", logged_term);
    if (is_misreported)
      terms += absl::StrFormat(", although your ApplyMsg says term %d", entry_term);
    terms += ".";
  }
  const char* const rule =
      is_old
          ? kOwnTermRule
          : "A leader commits an entry from its own term that a majority stores, and all entries "
            "before it. A successful reply counts only for the entries and the term of its "
            "request, and a rejection never counts (Figure 2, Rules for Leaders, rules 3 and 4).";
  FailWithHint(is_called_old ? raft_rules::kCommitOwnTerm : raft_rules::kCommitMajority, {},
               absl::StrFormat("%s, but no leader can have committed it: %s", claim, known),
               {.advice = terms, .citation = rule},
               is_old == is_called_old ? "" : sim::GuessFor(raft_rules::kCommitOwnTerm));
}

// ---- Followers. ----

// A follower may apply an index that a leader has called committed, if a leader of the same or
// later term has shown that entry. Such a leader's log holds all committed entries. The commit
// index and the entry may come in different messages, in any order, before or after a crash. The
// follower may have refused them. So this is an upper bound: min(leaderCommit, index of last new
// entry) never exceeds it.
void CommitOracle::Tell(NodeId node, int64_t term, int64_t commit, int64_t through) {
  Follower& follower = Of(node);
  const auto [it, inserted] = follower.told.try_emplace(term);
  if (inserted && it != follower.told.begin()) it->second.commit = std::prev(it)->second.commit;
  it->second.through = std::max(it->second.through, through);
  for (auto later = it; later != follower.told.end(); ++later) {
    Told& told = later->second;
    told.commit = std::max(told.commit, commit);
    follower.may_apply = std::max(follower.may_apply, std::min(told.commit, told.through));
  }
}

void CommitOracle::Arrived(NodeId node, NodeId leader, const SeenAppend& append, Moment now) {
  newest_leader_ = std::max(newest_leader_, append.term);
  Of(leader).led_term = std::max(Of(leader).led_term, append.term);
  Tell(node, append.term, append.leader_commit, append.through());
  Follower& follower = Of(node);
  follower.leader = leader;
  follower.leader_commit = append.leader_commit;
  follower.through = append.through();
  follower.at = now;
}

void CommitOracle::Arrived(NodeId node, const SeenSnapshot& snapshot, Moment) {
  Tell(node, snapshot.term, snapshot.last_included_index, snapshot.last_included_index);
}

int64_t CommitOracle::MayHaveCommitted(NodeId node) const {
  const Follower& follower = followers_[node];
  return std::max(follower.may_apply, follower.has_led_through);
}

void CommitOracle::CheckMayApply(NodeId node, int64_t index, Moment now) const {
  if (servers_.count == 1 || index <= MayHaveCommitted(node)) return;
  const Follower& follower = followers_[node];
  if (follower.led_term > 0 &&
      follower.told.lower_bound(follower.led_term) == follower.told.end()) {
    return FailForMessage(
        raft_rules::kCommitOwnTerm, {},
        absl::StrFormat("n%d applied index %d at %.3f s as leader of term %d, before a majority "
                        "had acknowledged an entry from that term at or after this index",
                        node, index, Seconds(now), follower.led_term),
        {.citation = kOwnTermRule});
  }
  const std::string last =
      follower.at.event == 0
          ? "it has not received any AppendEntries"
          : absl::StrFormat(
                "the last AppendEntries reached it at %.3f s from n%d, with "
                "leaderCommit %d and entries through index %d",
                Seconds(follower.at), follower.leader, follower.leader_commit, follower.through);
  FailForMessage(
      raft_rules::kFollowerCommit, {follower.at},
      absl::StrFormat("n%d applied index %d at %.3f s, but cannot know that it is committed: %s",
                      node, index, Seconds(now), last),
      {.citation =
           "A follower's commit index is min(leaderCommit, index of last new entry): later entries "
           "in its log may differ from the leader's (Figure 2, AppendEntries, rule 5)."});
}

}  // namespace tests
