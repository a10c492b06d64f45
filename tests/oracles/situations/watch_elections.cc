// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of votes and pre-votes.

#include <algorithm>

#include "tests/oracles/situations.h"
#include "tests/oracles/situations/watch.h"

namespace tests {
namespace {

namespace situation = raft_situations;

bool IsVoter(const raft::Members& members, sim::NodeId node) {
  return members.voters.contains(node) || members.old_voters.contains(node);
}

}  // namespace

void SituationWatch::Stands(const Request& request) {
  Server& candidate = servers_[request.from];
  if (request.rpc == Rpc::kPreVote) {
    situation::kAsksAfterAnswering.ReachIf(candidate.has_answered_pre_vote);
    if (request.term > candidate.term) Says(request.from, request.term - 1, /*leads=*/false);
    return;
  }
  situation::kNewerTermInRequest.ReachIf(request.term < candidate.newest_request);
  if (request.term < candidate.term || (request.term == candidate.term && candidate.vote)) return;
  situation::kStandsAgain.ReachIf(candidate.role == Role::kCandidate);
  situation::kVoterWaitsInVain.ReachIf(candidate.awaits_leader);
  situation::kStandsWithEmptyLog.ReachIf(candidate.compacted > 0 &&
                                         candidate.compacted == request.last.index);
  situation::kSplitVote.ReachIf(
      first_candidates_.try_emplace(request.term, request.from).first->second != request.from);
  Reaches(request.from, request.term);
  candidate.role = Role::kCandidate;
  candidate.vote = request.from;
  candidate.awaits_leader = false;
  candidate.end = request.last;
}

void SituationWatch::VoteRequestArrived(const Request& request) {
  Server& voter = servers_[request.to];
  if (request.term < voter.term && request.rpc != Rpc::kPreVote)
    return situation::kOldCandidate.Reach();
  situation::kLongerButOlder.ReachIf(request.last.index > voter.end.index &&
                                     request.last.term < voter.end.term);
  situation::kCandidateLacksEntries.ReachIf(request.last.index < voter.end.index &&
                                            logs_.Holds(voter.end, request.last));
  if (const raft::Members* members = logs_.LatestMembers(voter.end).members) {
    situation::kStrangersVote.ReachIf(!IsVoter(*members, request.from) ||
                                      !IsVoter(*members, request.to));
  }
  if (request.rpc == Rpc::kPreVote) {
    return situation::kPreVoteAcrossTerms.ReachIf(request.term <= voter.term ||
                                                  request.term - 1 > voter.term);
  }
  situation::kNewerTermInRequest.ReachIf(request.term > voter.term &&
                                         voter.role != Role::kFollower);
  voter.newest_request = std::max(voter.newest_request, request.term);
  if (request.term == voter.term && voter.vote.value_or(request.from) != request.from) {
    situation::kSecondCandidate.Reach();
    situation::kAskedAfterRestart.ReachIf(voter.has_restarted_since_vote);
  }
}

void SituationWatch::VoteReplyLeft(const Request& request) {
  if (request.rpc == Rpc::kPreVote) {
    servers_[request.to].has_answered_pre_vote = true;
    return situation::kPreVoteRefused.ReachIf(!request.reply.yes);
  }
  situation::kCandidateIgnored.ReachIf(request.reply.term < request.term);
  Server& voter = servers_[request.to];
  if (!request.reply.yes || request.term != voter.term) return;
  voter.vote = request.from;
  voter.awaits_leader = true;
}

void SituationWatch::VoteReplyArrived(const Request& request) {
  if (!request.reply.yes) return;
  Server& candidate = servers_[request.from];
  if (request.rpc == Rpc::kPreVote) {
    return situation::kLateYes.ReachIf(candidate.role == Role::kLeader);
  }
  situation::kLateVote.ReachIf(request.term < candidate.term);
  candidate.has_votes |= request.term == candidate.term;
}

}  // namespace tests
