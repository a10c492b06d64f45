// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of a leader's requests: entries, snapshots and TimeoutNow.

#include <algorithm>

#include "tests/oracles/situations.h"
#include "tests/oracles/situations/watch.h"

namespace tests {

namespace situation = raft_situations;

void SituationWatch::LeaderArrived(const Request& request) {
  Server& follower = servers_[request.to];
  situation::kTimeoutNow.ReachIf(request.rpc == Rpc::kTimeoutNow);
  if (request.term < follower.term) {
    situation::kOldLeader.ReachIf(request.rpc == Rpc::kAppend);
    situation::kSnapshotOfOldTerm.ReachIf(request.rpc == Rpc::kSnapshot);
    return situation::kOldTimeoutNow.ReachIf(request.rpc == Rpc::kTimeoutNow);
  }
  situation::kNewerTermInRequest.ReachIf(request.term > follower.term &&
                                         follower.role != Role::kFollower);
  situation::kCandidateHearsLeader.ReachIf(request.term == follower.term &&
                                           follower.role == Role::kCandidate);
  if (follower.role == Role::kCandidate) follower.role = Role::kFollower;
  follower.awaits_leader = follower.has_answered_pre_vote = false;
  if (request.rpc == Rpc::kAppend) EntriesArrived(request);
  if (request.rpc == Rpc::kSnapshot) SnapshotArrived(request);
}

void SituationWatch::EntriesArrived(const Request& request) {
  const Server& follower = servers_[request.to];
  situation::kEntriesInSnapshot.ReachIf(request.previous.index < follower.compacted);
  const bool contradicts_commit =
      !logs_.Holds(follower.end, applied_) && !logs_.Holds(applied_, follower.end);
  situation::kCommitCoversConflict.ReachIf(contradicts_commit && request.commit >= applied_.index);
  if (request.previous.index > follower.end.index) return situation::kBeyondTheLog.Reach();
  if (!logs_.Holds(follower.end, request.previous)) return situation::kOtherPreviousEntry.Reach();
  situation::kShortRequest.ReachIf(follower.end.term == request.term &&
                                   request.last.index < follower.end.index);
  situation::kCommitBeyondRequest.ReachIf(request.commit > request.last.index);
}

void SituationWatch::SnapshotArrived(const Request& request) {
  const Server& follower = servers_[request.to];
  situation::kCompactsWhileSending.ReachIf(servers_[request.from].compacted > request.last.index);
  if (request.last.index <= follower.compacted) return situation::kNeedlessSnapshot.Reach();
  situation::kSnapshotWithinLog.ReachIf(request.last.index < follower.end.index &&
                                        logs_.Holds(follower.end, request.last));
  situation::kMembersInSnapshot.ReachIf(
      !logs_.Holds(follower.end, logs_.LatestMembers(request.last).entry));
}

void SituationWatch::Accepted(const Request& request) {
  const bool is_snapshot = request.rpc == Rpc::kSnapshot;
  if (!request.reply.yes || request.rpc == Rpc::kTimeoutNow) return;
  Server& follower = servers_[request.to];
  if (is_snapshot) Compacted(request.to, request.last.index);
  if (logs_.Holds(follower.end, request.last)) return;
  follower.removal = Removal::kNone;
  if (!logs_.Holds(request.last, follower.end)) {
    follower.removal = is_snapshot ? Removal::kBySnapshot : Removal::kByEntries;
    (is_snapshot ? situation::kSnapshotMeetsConflict : situation::kConflict).Reach();
    situation::kChangeTakenBack.ReachIf(
        !logs_.Holds(request.last, logs_.LatestMembers(follower.end).entry));
  }
  follower.end = request.last;
}

void SituationWatch::LeaderGotReply(const Request& request) {
  Server& leader = servers_[request.from];
  if (request.rpc == Rpc::kSnapshot) {
    situation::kCompactsWhileSending.ReachIf(leader.compacted > request.last.index);
    return situation::kLateSnapshotReply.ReachIf(request.term < leader.term);
  }
  if (request.rpc != Rpc::kAppend || !request.reply.yes || leader.role != Role::kLeader) return;
  if (request.term < leader.term) return situation::kReplyOfEarlierTerm.Reach();
  situation::kOldEntryIsCopied.ReachIf(request.last.term < request.term &&
                                       request.last.index > applied_.index);
  situation::kLogGrewMeanwhile.ReachIf(request.last.index < leader.end.index);
  int64_t& acknowledged = leader.acknowledged[request.to];
  situation::kRepliesOvertake.ReachIf(request.last.index < acknowledged);
  acknowledged = std::max(acknowledged, request.last.index);
}

void SituationWatch::NoteMembers(sim::NodeId leader, const SeenAppend& append) {
  int64_t index = append.prev_log_index;
  for (const SeenEntry& entry : append.entries) {
    ++index;
    if (entry.members == nullptr) continue;
    logs_.AddMembers({index, entry.term}, *entry.members);
    situation::kLearner.ReachIf(!entry.members->learners.empty());
    situation::kJointPhase.ReachIf(!entry.members->old_voters.empty());
    situation::kLeaderIsNoVoter.ReachIf(entry.term == append.term &&
                                        !entry.members->voters.contains(leader));
  }
}

}  // namespace tests
