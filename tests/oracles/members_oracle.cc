// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/members_oracle.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

using raft::Members;
using sim::NodeId;

// The voters that only one of both has.
std::vector<int> Difference(const Members& one, const Members& other) {
  std::vector<int> difference;
  std::ranges::set_symmetric_difference(one.voters, other.voters, std::back_inserter(difference));
  return difference;
}

bool IsJoint(const Members& members) { return !members.old_voters.empty(); }

bool HaveSameVoters(const Members& one, const Members& other) {
  return one.voters == other.voters && one.old_voters == other.old_voters;
}

// How the rules of 2F and 2G allow a change of voters.
enum class Kind { kForbidden, kOneVoter, kJointBegins, kJointEnds };
Kind KindOf(const Members& before, const Members& after) {
  if (after.voters.empty()) return Kind::kForbidden;
  if (IsJoint(before)) {
    const bool ends = !IsJoint(after) && after.voters == before.voters;
    return ends ? Kind::kJointEnds : Kind::kForbidden;
  }
  if (!IsJoint(after))
    return Difference(before, after).size() > 1 ? Kind::kForbidden : Kind::kOneVoter;
  return after.old_voters == before.voters ? Kind::kJointBegins : Kind::kForbidden;
}

}  // namespace

ChangeOfMembers ChangeBy(raft::Change change, int server) {
  return [=](Members members) {
    members.voters.erase(server);
    members.learners.erase(server);
    if (change == raft::Change::kAddLearner) members.learners.insert(server);
    if (change == raft::Change::kPromote) members.voters.insert(server);
    return members;
  };
}

ChangeOfMembers ReplacementBy(const std::set<int>& voters) {
  return [voters](Members members) {
    if (members.voters == voters) return members;  // a message has already shown the change
    for (const int voter : voters) members.learners.erase(voter);
    Members after{.voters = voters, .learners = members.learners, .old_voters = {}};
    if (Difference(members, after).size() > 1) after.old_voters = members.voters;
    return after;
  };
}

MembersOracle::MembersOracle(const LogOracle& logs, const Servers& servers,
                             const std::optional<std::set<int>>& founders)
    : logs_(logs), servers_(servers), founders_(founders) {
  if (founders.has_value() && founders->size() == 1) alone_ = {servers.first + *founders->begin()};
}

// ---- Elections. ----

void MembersOracle::Campaigned(NodeId candidate, const SeenVote& vote) {
  if (!may_change() || elections_.contains({vote.term, candidate})) return;
  elections_[{vote.term, candidate}] = MembersAt({vote.last_log_index, vote.last_log_term});
}

MembersOracle::Share MembersOracle::ShareOf(const std::vector<NodeId>& servers, int64_t term,
                                            NodeId candidate) const {
  const int count = static_cast<int>(servers.size());
  if (!may_change()) return {.present = count, .all = servers_.count};
  const auto election = elections_.find({term, candidate});
  if (election == elections_.end() || !election->second.has_value())
    return {.present = 1, .all = 1};
  const auto share_of = [&](const std::set<int>& voters, const char* noun) {
    const auto present = std::ranges::count_if(
        servers, [&](NodeId server) { return voters.contains(server - servers_.first); });
    return Share{
        .present = static_cast<int>(present), .all = static_cast<int>(voters.size()), .noun = noun};
  };
  const Members& members = *election->second;
  const Share share = share_of(members.voters, IsJoint(members) ? "new voters" : "voters");
  if (!IsJoint(members) || !share.is_majority()) return share;
  return share_of(members.old_voters, "old voters");
}

bool MembersOracle::MayBeAlone(NodeId node) const {
  return may_change() ? alone_.contains(node) : servers_.count == 1;
}

std::optional<Members> MembersOracle::MembersAt(Position end) const {
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    const auto& [position, members] = *entry;
    if (position.index > end.index) continue;
    const int64_t term = logs_.TermAt(position.index, end);
    if (term == 0) return std::nullopt;
    if (term == position.term) return members;
  }
  if (end.index > 0 && !logs_.HasSeen({1, logs_.TermAt(1, end)})) return std::nullopt;
  return Members{.voters = *founders_, .learners = {}, .old_voters = {}};
}

// ---- Changes. ----

MembersOracle::Reign& MembersOracle::ReignOf(int64_t term, NodeId leader) {
  const auto [it, inserted] = reigns_.try_emplace(term);
  Reign& reign = it->second;
  if (!inserted) return reign;
  reign.leader = leader;
  const auto election = elections_.find({term, leader});
  if (election != elections_.end() && election->second.has_value()) {
    reign.changes.push_back({.index = 0, .members = *election->second, .at = {}});
  }
  return reign;
}

void MembersOracle::Sent(NodeId leader, const SeenAppend& append, Moment now) {
  Reign& reign = ReignOf(append.term, leader);
  Position last{append.prev_log_index, append.prev_log_term};
  for (const SeenEntry& entry : append.entries) {
    const int64_t index = last.index + 1;
    const Position previous = std::exchange(last, {index, entry.term});
    if (entry.term == append.term && (reign.begin == 0 || index < reign.begin)) reign.begin = index;
    if (entry.members == nullptr) continue;
    NoteIfAlone(*entry.members);  // the leader that made the entry may never have sent it
    const std::pair<Position, Members> known{{index, entry.term}, *entry.members};
    const auto place = std::ranges::upper_bound(
        entries_, index, {}, [](const auto& other) { return other.first.index; });
    const bool is_known = std::any_of(
        entries_.begin(), place, [&](const auto& other) { return other.first == known.first; });
    if (!is_known) entries_.insert(place, known);
    if (entry.term != append.term) continue;
    Appended(append.term, reign, previous, {.index = index, .members = *entry.members, .at = now});
  }
}

void MembersOracle::NoteIfAlone(const Members& members) {
  if (members.voters.size() == 1) alone_.insert(servers_.first + *members.voters.begin());
}

void MembersOracle::Appended(int64_t term, Reign& reign, Position previous, Change change) {
  if (reign.changes.empty() || reign.changes.back().index >= change.index) return;
  reign.guesses.erase(change.index);
  change.follows_gap = !MembersAt(previous).has_value();
  if (!change.follows_gap) CheckChange(term, reign, change);
  reign.changes.push_back(std::move(change));
}

void MembersOracle::CheckChange(int64_t term, const Reign& reign, const Change& change) const {
  const Members& before = reign.changes.back().members;
  const auto& [index, members, now, follows_gap] = change;
  // Such an entry is like a command: the majorities stay as they are.
  if (HaveSameVoters(before, members)) return;
  auto last = reign.changes.rbegin();  // the last change of voters
  while (std::next(last) != reign.changes.rend() &&
         HaveSameVoters(std::next(last)->members, before)) {
    ++last;
  }
  const std::string what = absl::StrFormat(
      "n%d, as leader of term %d, changed the members from %s to %s at index %d (%.3f s)",
      reign.leader, term, raft::ToString(before), raft::ToString(members), index, Seconds(now));
  const Kind kind = KindOf(before, members);
  if (kind == Kind::kForbidden) {
    // Before 2G, a joint phase is a change of more than one voter.
    const bool is_joint =
        (IsJoint(before) || IsJoint(members)) && !sim::IsOfLaterStage(raft_rules::kJointPhase);
    return FailForMessage(
        is_joint ? raft_rules::kJointPhase : raft_rules::kOneVoter, {}, what,
        {.citation = is_joint ? "A joint phase includes the previous voters and the new ones, and "
                                "ends with only the new ones (section 6 of the paper)."
                              : "An entry adds or removes one voter, but never the last one. Only "
                                "then do the majorities before and after the change have a server "
                                "in common (section 4.1 of the dissertation)."});
  }
  if (kind == Kind::kJointEnds) {
    if (MayHaveCommitted(before, index)) return;
    return FailForMessage(raft_rules::kJointPhase, {last->at},
                          absl::StrFormat("%s, but the joint phase cannot be committed yet", what),
                          {.citation = "It ends only when majorities of both the old and the new "
                                       "voters have its entry (section 6 of the paper)."});
  }
  // The voters may have changed within a gap, and not at the entry that follows it.
  if (last->index > 0 && !last->follows_gap && !MayCommit(reign, last->index)) {
    return FailForMessage(
        raft_rules::kOneChange, {last->at},
        absl::StrFormat("%s, but the previous change, at index %d, cannot be committed yet", what,
                        last->index),
        {.citation = "A leader starts a change only after the previous one is committed (section "
                     "4.1 of the dissertation)."});
  }
  const int64_t begin = reign.begin > 0 && reign.begin < index ? reign.begin : index - 1;
  // A joint phase needs a majority of the members before it, so other changes cannot hurt it.
  if (last->index > 0 || kind == Kind::kJointBegins || MayCommit(reign, begin)) return;
  FailForMessage(
      raft_rules::kOwnTermFirst, {},
      absl::StrFormat("%s, but cannot have committed an entry from its own term yet", what),
      {.advice = "Another leader may have begun a change that this one does not know about, and "
                 "the majorities of both changes need not overlap. So a leader first commits an "
                 "entry from its term."});
}

void MembersOracle::Sent(NodeId leader, const SeenSnapshot& snapshot,
                         const std::optional<Members>& members, Moment now) {
  const std::string what =
      absl::StrFormat("n%d sent a snapshot through index %d in term %d at %.3f s", leader,
                      snapshot.last_included_index, snapshot.term, Seconds(now));
  if (!members.has_value()) {
    return FailForMessage(raft_rules::kSnapshotMembers, {},
                          absl::StrFormat("%s, but `data` does not begin with the members", what),
                          {.citation = "A snapshot contains the members as of its last index "
                                       "(section 7 of the paper; raft/members.h)."});
  }
  const std::optional<Members> right =
      MembersAt({snapshot.last_included_index, snapshot.last_included_term});
  if (!right.has_value() || *right == *members) return;
  FailForMessage(raft_rules::kSnapshotMembers, {},
                 absl::StrFormat("%s with the members %s, but as of this index they are %s", what,
                                 raft::ToString(*members), raft::ToString(*right)),
                 {.citation = "Later changes may not be committed (section 7 of the paper)."});
}

void MembersOracle::AskedToChange(NodeId node, ChangeOfMembers step) {
  pending_[node] = std::move(step);
  for (const auto& [term, reign] : reigns_) {
    if (const std::optional<Members> members = AfterPending(reign)) NoteIfAlone(*members);
    if (reign.leader != node || !reign.changes.empty()) continue;
    // This leader's members are unknown, so they may be the founders or those of any entry.
    NoteIfAlone(pending_[node]({.voters = *founders_, .learners = {}, .old_voters = {}}));
    for (const auto& [position, members] : entries_) NoteIfAlone(pending_[node](members));
  }
}

void MembersOracle::Refused(NodeId node) { pending_.erase(node); }

std::string MembersOracle::Began(NodeId node, int64_t term, int64_t index) {
  Reign& reign = ReignOf(term, node);
  const auto pending = pending_.extract(node);
  if (pending.empty() || reign.changes.empty()) return "members";
  const auto seen = std::ranges::find(reign.changes, index, &Change::index);
  if (seen != reign.changes.end()) return raft::ToString(seen->members);
  Members before = LatestOf(reign);
  before.old_voters.clear();  // the leader has ended any joint phase, perhaps without a message
  const Members& guess = reign.guesses[index] = pending.mapped()(before);
  NoteIfAlone(guess);
  return raft::ToString(guess);
}

const Members& MembersOracle::LatestOf(const Reign& reign) {
  const Change& seen = reign.changes.back();
  const auto guess = reign.guesses.rbegin();
  return guess != reign.guesses.rend() && guess->first > seen.index ? guess->second : seen.members;
}

std::optional<Members> MembersOracle::AfterPending(const Reign& reign) const {
  const auto pending = pending_.find(reign.leader);
  if (pending == pending_.end() || reign.changes.empty()) return std::nullopt;
  return pending->second(LatestOf(reign));
}

// ---- Commits. ----

void MembersOracle::Acknowledged(int64_t term, NodeId leader, NodeId follower, int64_t through) {
  int64_t& known = ReignOf(term, leader).acknowledged[follower];
  known = std::max(known, through);
}

bool MembersOracle::IsMajority(const Reign& reign, const Members& members, int64_t index) const {
  const auto holds = [&](int voter) {
    const NodeId node = servers_.first + voter;
    const auto known = reign.acknowledged.find(node);
    return node == reign.leader || (known != reign.acknowledged.end() && known->second >= index);
  };
  const auto agrees = [&](const std::set<int>& voters) {
    return 2 * std::ranges::count_if(voters, holds) > std::ssize(voters);
  };
  return agrees(members.voters) && (!IsJoint(members) || agrees(members.old_voters));
}

// The majority is one of the members at `index`, or of later ones in the same log.
bool MembersOracle::MayCommit(const Reign& reign, int64_t index) const {
  if (reign.changes.empty()) return true;  // not known
  const std::optional<Members> pending = AfterPending(reign);
  if (pending.has_value() && IsMajority(reign, *pending, index)) return true;
  for (const auto& [at, guess] : reign.guesses) {
    if (IsMajority(reign, guess, index)) return true;
  }
  // The leader may have ended a joint phase, and no message has shown it yet.
  const Change& last = reign.changes.back();
  const int64_t first = std::max(last.index, reign.begin);
  const auto is_committed_joint = [&](const auto& entry) {  // perhaps by an earlier leader
    return entry.first.index <= known_committed_ && entry.second == last.members;
  };
  if (IsJoint(last.members) &&
      ((first > 0 && IsMajority(reign, last.members, first)) ||
       (last.index == 0 && std::ranges::any_of(entries_, is_committed_joint))) &&
      IsMajority(reign, {.voters = last.members.voters, .learners = {}, .old_voters = {}}, index)) {
    return true;
  }
  for (auto change = reign.changes.rbegin(); change != reign.changes.rend(); ++change) {
    if (IsMajority(reign, change->members, index)) return true;
    if (change->index <= index) return false;
  }
  return false;
}

bool MembersOracle::MayHaveCommitted(const Members& members, int64_t index) const {
  return std::ranges::any_of(entries_, [&](const auto& entry) {
    const auto& [position, known] = entry;
    return position.index < index && HaveSameVoters(known, members) &&
           CommittedBy(position.index) > 0;
  });
}

int64_t MembersOracle::CommittedBy(int64_t index) const {
  const auto reign = std::find_if(reigns_.rbegin(), reigns_.rend(),
                                  [&](const auto& row) { return MayCommit(row.second, index); });
  return reign == reigns_.rend() ? 0 : reign->first;
}

void MembersOracle::CheckLeaderCommit(NodeId leader, const SeenAppend& append, Moment now) {
  const int64_t index = append.leader_commit;
  if (index <= known_committed_) return;
  if (CommittedBy(index) == 0 && !alone_.contains(leader)) {
    FailCommitted(absl::StrFormat("n%d said at %.3f s, as leader of term %d, that its commit index "
                                  "is %d",
                                  leader, Seconds(now), append.term, index),
                  index);
  }
  known_committed_ = index;
}

int64_t MembersOracle::CheckCommitted(NodeId node, int64_t index, Moment now) {
  const int64_t by = CommittedBy(index);
  if (by == 0 && index > known_committed_ && !alone_.contains(node)) {
    FailCommitted(absl::StrFormat("n%d applied index %d at %.3f s", node, index, Seconds(now)),
                  index);
  }
  known_committed_ = std::max(known_committed_, index);
  return alone_.empty() ? by : 0;
}

void MembersOracle::FailCommitted(const std::string& claim, int64_t index) const {
  std::string known = "no leader has sent an entry yet";
  bool is_joint = false;
  if (!reigns_.empty()) {
    const auto& [term, reign] = *reigns_.rbegin();
    is_joint = IsJoint(reign.changes.back().members);
    known = absl::StrFormat("n%d leads term %d with the members %s, and the entry is on n%d",
                            reign.leader, term, raft::ToString(reign.changes.back().members),
                            reign.leader);
    for (const auto& [node, through] : reign.acknowledged) {
      if (through >= index) known += absl::StrFormat(", n%d", node);
    }
  }
  // The count of two sets is the work of 2G, and before that stage the rule would be excused.
  if (is_joint && !sim::IsOfLaterStage(raft_rules::kJointPhase)) {
    return FailForMessage(
        raft_rules::kJointPhase, {},
        absl::StrFormat("%s, but no leader can have committed it: %s", claim, known),
        {.citation = "A joint phase needs a majority of the old voters and a majority of the new "
                     "voters (section 6 of the paper)."});
  }
  FailForMessage(
      raft_rules::kVotersCommit, {},
      absl::StrFormat("%s, but no leader can have committed it: %s", claim, known),
      {.advice =
           "A majority of the latest members in the leader's log is needed. Only voters count, and "
           "the leader only if it is one (sections 4.1 and 4.2.2 of the dissertation)."});
}

}  // namespace tests
