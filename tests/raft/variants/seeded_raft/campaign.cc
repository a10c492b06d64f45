// Part of Raftlab, under the MIT License (see LICENSE).

#include "campaign.h"

#include <memory>

#include "changes.h"
#include "leader.h"

namespace raft {

void Campaign::Begin(Node& node, Kind kind) {
  Durable& state = node.state;
  node.ResetTimer();
  // A server stays needed until its removal is committed.
  if (!IsVoter(state.journal.members(), node.me) &&
      !IsVoter(state.journal.MembersAt(state.commit), node.me) &&
      (state.commit >= state.journal.members_index() ||
       !IsVoter(state.journal.MembersAt(state.journal.members_index() - 1), node.me))) {
    return;
  }
  node.Begin(std::make_shared<Campaign>(node, kind));
  if (kind == Kind::kPreVote) return;
  ++state.term;
  state.vote = node.me;
  node.leader_heard = absl::InfinitePast();
  sim::Log(sim::Topic::kRole, "candidate term=%d", state.term);
  node.disk.NoteBallotChange();
  if (node.design.hasty_candidates.Make()) {
    node.timeout =
        sim::Now() + sim::Random::Duration(absl::Milliseconds(150), absl::Milliseconds(300));
  }
}

void Campaign::Act() {
  if (!node_.disk.has_ballot()) return;
  answers_[node_.me] = true;
  if (HasMajorityFor(true)) {
    if (kind_ == Kind::kPreVote) return Begin(node_, Kind::kElection);
    return node_.Begin(std::make_shared<Leader>(node_));
  }
  if (kind_ == Kind::kPreVote && HasMajorityFor(false) && node_.design.counts_refusals.Make()) {
    return node_.Begin(nullptr);
  }
  if (!has_asked_ || sim::Now() >= next_requests_) AskAll();
}

bool Campaign::HasMajorityFor(bool answer) const {
  return node_.HasMajority([this, answer](int server) {
    return answers_.contains(server) && answers_.at(server) == answer;
  });
}

void Campaign::AskAll() {
  has_asked_ = true;
  if (repeats_requests_) next_requests_ = sim::Now() + node_.design.heartbeat_interval.Make();
  for (int peer = 0; peer < std::ssize(node_.peers); ++peer) {
    if (IsVoter(node_.state.journal.members(), peer) && !answers_.contains(peer)) Ask(peer);
  }
}

void Campaign::Ask(int peer) {
  if (kind_ == Kind::kPreVote) return AskForPreVote(peer);
  const Position end = node_.state.journal.end();
  node_.Call<RequestVoteReply, RequestVoteArgs>(
      peer, kind_ == Kind::kElection ? "Raft.RequestVote" : "Raft.RequestVoteNow",
      {.term = node_.state.term,
       .candidate_id = node_.me,
       .last_log_index = end.index,
       .last_log_term = end.term},
      [this, peer](const auto&, const auto& reply) { answers_[peer] |= reply.vote_granted; });
}

void Campaign::AskForPreVote(int peer) {
  const Position end = node_.state.journal.end();
  const int64_t next_term = node_.state.term + 1;
  const auto count = [this, peer](const auto&, const PreVoteReply& reply) {
    answers_[peer] |= reply.would_vote;
  };
  switch (const Design::PreVoteForm form = node_.design.pre_vote_form.Make()) {
    case Design::PreVoteForm::kOfStage2E:
    case Design::PreVoteForm::kOwnRpc:
      return node_.Call<PreVoteReply, PreVoteArgs>(
          peer, form == Design::PreVoteForm::kOwnRpc ? "Raft.Poll" : "Raft.PreVote",
          {.next_term = next_term,
           .candidate_id = node_.me,
           .last_log_index = end.index,
           .last_log_term = end.term},
          count);
    case Design::PreVoteForm::kOwnFields:
      return node_.Call<PreVoteReply, SurveyArgs>(
          peer, "Raft.Survey", {.round = next_term, .length = end.index, .age = end.term}, count);
    case Design::PreVoteForm::kMarkedRequestVote:
      return node_.Call<RequestVoteReply, RequestVoteArgs>(
          peer, "Raft.RequestVote",
          {.term = next_term,
           .candidate_id = node_.me,
           .last_log_index = end.index,
           .last_log_term = end.term,
           .pre_vote = true},
          [this, peer](const auto&, const auto& reply) { answers_[peer] |= reply.vote_granted; });
  }
}

}  // namespace raft
