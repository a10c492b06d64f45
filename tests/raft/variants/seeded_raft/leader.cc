// Part of Raftlab, under the MIT License (see LICENSE).

#include "leader.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "changes.h"

namespace raft {

Leader::Leader(Node& node) : node_(node), design_(node.design), state_(node.state), reads_(node) {
  sim::Log(sim::Topic::kRole, "leader term=%d", state_.term);
  for (int peer = 0; peer < std::ssize(node.peers); ++peer) {
    if (peer != node.me) feeds_.try_emplace(peer, node, peer);
  }
  const Members& members = state_.journal.members();
  const bool is_joint = !members.old_voters.empty();
  if (is_joint && design_.repeats_joint_members.Make()) Append(ToBytes(members));
  if (is_joint || design_.noop_before_reads.Make()) AppendNoopIfFirst();
  PlanNoop();
}

void Leader::Act() {
  if (checks_quorum_ && HasLostQuorum()) return node_.Begin(nullptr);
  if (sim::Now() >= noop_due_) {
    noop_due_ = absl::InfiniteFuture();
    AppendNoopIfFirst();
  }
  Commit();
  if (state_.commit >= state_.journal.members_index()) {
    const Members& members = state_.journal.members();
    if (!IsVoter(members, node_.me)) return Leave();
    if (!members.old_voters.empty())
      Append(ToBytes({.voters = members.voters, .learners = members.learners}));
  }
  reads_.Act([this](int64_t round) {
    return HasMajority([round](const Feed& feed) { return feed.answered_round() >= round; });
  });
  for (auto& [peer, feed] : feeds_) {
    if (Feeds(peer)) feed.Act(reads_.round(), !reads_.empty() || is_handing_over());
  }
  if (is_handing_over()) ContinueTransfer();
}

absl::Time Leader::NextDue() const {
  absl::Time due = noop_due_;
  for (const auto& [peer, feed] : feeds_) {
    if (Feeds(peer)) due = std::min(due, feed.NextDue());
  }
  return due;
}

bool Leader::HandOver(int successor) {
  if (successor == node_.me || !state_.journal.members().voters.contains(successor)) return false;
  if (is_handing_over() && !design_.replaces_transfer.Make()) return false;
  successor_ = successor;
  transfer_ends_ = sim::Now() + design_.transfer_timeout.Make();
  timeout_now_due_ = sim::Now();
  return true;
}

void Leader::Read(Reads::Answer answer) {
  AppendNoopIfFirst();
  reads_.Add(std::move(answer));
}

int64_t Leader::Append(std::string command) {
  const bool has_mark = command == kNothing && design_.noop_has_field.Make();
  if (has_mark) command.clear();
  state_.journal.Append({.term = state_.term, .command = std::move(command), .is_noop = has_mark});
  node_.disk.NoteLogChange();
  return state_.journal.end().index;
}

int64_t Leader::ChangeMembers(Change change, int server) {
  if (server < 0 || server >= std::ssize(node_.peers)) return 0;
  const Members& before = state_.journal.members();
  std::optional<Members> after =
      AfterChange(before, change, server, [this](int learner) { return IsReady(learner); });
  const bool changes_voters = after.has_value() && after->voters != before.voters;
  if (changes_voters && before.voters.size() > 2 && design_.always_joint.Make()) {
    after->old_voters = before.voters;
  }
  return Propose(std::move(after));
}

int64_t Leader::ReplaceVoters(const std::set<int>& voters) {
  const Members& before = state_.journal.members();
  std::optional<Members> after =
      JointPhase(before, voters, [this](int learner) { return IsReady(learner); });
  std::vector<int> changed;
  std::ranges::set_symmetric_difference(before.voters, voters, std::back_inserter(changed));
  if (after.has_value() && changed.size() == 1 && design_.replaces_one_directly.Make()) {
    after->old_voters.clear();
  }
  return Propose(std::move(after));
}

bool Leader::Feeds(int peer) const {
  const Members& members = state_.journal.members();
  return feeds_all_machines_ || IsVoter(members, peer) || members.learners.contains(peer);
}

bool Leader::HasMajority(const std::function<bool(const Feed&)>& counts, bool counts_itself) const {
  return node_.HasMajority(
      [&](int server) { return server == node_.me ? counts_itself : counts(feeds_.at(server)); });
}

bool Leader::HasLostQuorum() {
  if (sim::Now() < next_quorum_check_) return false;
  if (design_.looks_once_a_timeout.Make()) next_quorum_check_ = sim::Now() + quorum_timeout_;
  const absl::Time since = sim::Now() - quorum_timeout_;
  return !HasMajority([since](const Feed& feed) { return feed.answered() >= since; });
}

bool Leader::IsReady(int learner) const {
  if (learner == node_.me) return true;
  const Feed& feed = feeds_.at(learner);
  return feed.match() >= state_.commit && sim::Now() - feed.answered() < quorum_timeout_;
}

void Leader::PlanNoop() {
  switch (design_.noop.Make()) {
    case Design::Noop::kNever:
      return;
    case Design::Noop::kIfUncommitted:
      if (state_.commit < state_.journal.end().index) AppendNoopIfFirst();
      return;
    case Design::Noop::kAtElection:
      return AppendNoopIfFirst();
    case Design::Noop::kAfterHeartbeat:
      noop_due_ = sim::Now() + design_.heartbeat_interval.Make();
  }
}

void Leader::AppendNoopIfFirst() {
  if (state_.journal.end().term != state_.term) Append(std::string(kNothing));
}

int64_t Leader::Propose(std::optional<Members> members) {
  if (!node_.has_founders || is_handing_over()) return 0;
  if (design_.noop_for_change.Make()) AppendNoopIfFirst();
  const Members& before = state_.journal.members();
  if (!members.has_value() || !before.old_voters.empty()) return 0;
  if (state_.commit < state_.journal.members_index()) return 0;
  const bool needs_old_majority = !members->old_voters.empty() || members->voters == before.voters;
  const bool has_committed = state_.journal.PositionAt(state_.commit).term == state_.term;
  if (!has_committed && (design_.any_change_waits.Make() || !needs_old_majority)) return 0;
  sim::Log(sim::Topic::kRole, "the members are now %s", ToString(*members));
  return Append(ToBytes(*members));
}

void Leader::Commit() {
  const int64_t saved = node_.disk.saved_index();
  const auto commit = [this, saved](int64_t index) {
    if (index <= state_.commit || state_.journal.At(index).term != state_.term) return;
    if (HasMajority([index](const Feed& feed) { return feed.match() >= index; }, saved >= index)) {
      state_.commit = index;
    }
  };
  commit(saved);
  for (const auto& [peer, feed] : feeds_) commit(feed.match());
}

// The leader's removal is committed.
void Leader::Leave() {
  const std::set<int>& voters = state_.journal.members().voters;
  const auto successor = std::ranges::find_if(
      voters, [this](int voter) { return feeds_.at(voter).match() == state_.journal.end().index; });
  if (successor != voters.end() && design_.hands_over_when_removed.Make()) {
    SendTimeoutNow(*successor);
  }
  node_.Begin(nullptr);
}

void Leader::ContinueTransfer() {
  if (feeds_.at(successor_).match() < state_.journal.end().index || sim::Now() < timeout_now_due_)
    return;
  timeout_now_due_ = design_.repeats_timeout_now.Make()
                         ? sim::Now() + design_.heartbeat_interval.Make()
                         : absl::InfiniteFuture();
  SendTimeoutNow(successor_);
}

void Leader::SendTimeoutNow(int peer) {
  node_.Call<TimeoutNowReply, TimeoutNowArgs>(peer, "Raft.TimeoutNow",
                                              {.term = state_.term, .leader_id = node_.me},
                                              [](const auto&, const auto&) {});
}

}  // namespace raft
