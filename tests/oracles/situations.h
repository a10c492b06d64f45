// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab 2 (sim/world/situation.h). situations/watch.h detects them.

#ifndef RAFTLAB_TESTS_ORACLES_SITUATIONS_H_
#define RAFTLAB_TESTS_ORACLES_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::raft_situations {

using sim::Situation;

// clang-format off
inline const Situation kLeadsAgain{"raft.leads-again", "2A",
    "A server leads a second time, without a restart in between.",
    "Raft2B.CountAfterElections", Situation::kFeature};
inline const Situation kSplitVote{"raft.split-vote", "2A",
    "Two candidates ask for votes in the same term.",
    "Raft2A.SplitVote Raft2A.TwoCandidatesAtOnce"};
inline const Situation kStandsAgain{"raft.stands-again", "2A",
    "A candidate starts another election without having heard from a leader.",
    "Raft2A.LostElections"};
inline const Situation kTooFewVotes{"raft.too-few-votes", "2A",
    "A candidate has received a vote, but does not act as leader of that term.",
    "Raft2A.DistinctVoters Raft2A.VotesOfTwoTerms"};
inline const Situation kVoterWaitsInVain{"raft.voter-waits-in-vain", "2A",
    "A server grants a vote, hears from no leader, and starts an election.",
    "Raft2A.GrantedVoteResetsTimer"};
inline const Situation kSecondCandidate{"raft.second-candidate", "2A",
    "A server has voted in its term, and another candidate requests its vote in that term.",
    "Raft2A.VoteOutlastsHeartbeat Raft2A.RivalsDelayNobody Raft2D.VoteOutlastsSnapshot "
    "Raft2E.VotesAreKept"};
inline const Situation kOldCandidate{"raft.old-candidate", "2A",
    "A vote request arrives from an older term.",
    "Raft2A.OldTermGetsNoVote Raft2A.RefusedVotesDelayNobody"};
inline const Situation kLateVote{"raft.late-vote", "2A",
    "A vote reaches its candidate in a later term.",
    "Raft2A.LateVote"};
inline const Situation kOldLeader{"raft.old-leader", "2A",
    "An AppendEntries arrives from an older term.",
    "Raft2A.DeposedLeaderHeartbeats"};
inline const Situation kCandidateHearsLeader{"raft.candidate-hears-leader", "2A",
    "A candidate hears from the leader of its own term.",
    "Raft2A.CandidateFollowsLeader"};
inline const Situation kNewerTermInRequest{"raft.newer-term-in-request", "2A",
    "A leader or a candidate receives a request with a newer term.",
    "Raft2A.OverruledLeader Raft2A.OverruledCandidate Raft2A.ReplyInNewTerm"};
inline const Situation kNewerTermInReply{"raft.newer-term-in-reply", "2A",
    "A server receives a reply with a newer term.",
    "Raft2A.RefusalTeachesTerm Raft2A.RefusalDeposesLeader Raft2A.VoteMeetsNewerTerm "
    "Raft2D.RefusalDeposesLeader Raft2E.LostCandidate"};

inline const Situation kBeyondTheLog{"raft.beyond-the-log", "2B",
    "The previous entry of an AppendEntries is beyond the end of the follower's log.",
    "Raft2B.HeartbeatBeyondTheLog Raft2B.RefusedEntriesKeepFollower Raft2B.BackupOverShortLog"};
inline const Situation kOtherPreviousEntry{"raft.other-previous-entry", "2B",
    "The follower has an entry with a different term at the previous index of an AppendEntries.",
    "Raft2B.ConflictKeepsEarlierEntries Raft2B.BackupOverLostTerm"};
inline const Situation kConflict{"raft.conflict", "2B",
    "New entries replace entries in a follower's log.",
    "Raft2B.ConflictRemovesTheRest", Situation::kFeature};
inline const Situation kShortRequest{"raft.short-request", "2B",
    "An AppendEntries ends before entries that the follower has from the same leader.",
    "Raft2B.OldAppendEntries"};
inline const Situation kCommitBeyondRequest{"raft.commit-beyond-request", "2B",
    "The commit index in an AppendEntries is beyond its last entry, and the follower accepts it."};
inline const Situation kCommitCoversConflict{"raft.commit-covers-conflict", "2B",
    "The commit index in an AppendEntries covers indices at which the follower has conflicting "
    "entries.",
    "Raft2B.CommitOnlyWhatIsChecked Raft2B.CommitAfterShortBatch"};
inline const Situation kOldEntryIsCopied{"raft.old-entry-is-copied", "2B",
    "A leader learns that a follower has an uncommitted entry from an earlier term (Figure 8).",
    "Raft2B.Figure8StepByStep"};
inline const Situation kLogGrewMeanwhile{"raft.log-grew-meanwhile", "2B",
    "A leader's log grows between a request and its successful reply.",
    "Raft2B.ReplyForWhatWasSent"};
inline const Situation kRepliesOvertake{"raft.replies-overtake", "2B",
    "A successful reply reaches the leader after one that acknowledged more entries."};
inline const Situation kReplyOfEarlierTerm{"raft.reply-of-earlier-term", "2B",
    "A successful reply reaches a leader that sent the request in an earlier term.",
    "Raft2B.ReplyOfEarlierTerm"};
inline const Situation kLeadsWithOtherLog{"raft.leads-with-other-log", "2B",
    "A server becomes leader again after losing entries from its earlier term.",
    "Raft2B.MatchIndexOfEarlierTerm"};
inline const Situation kLongerButOlder{"raft.longer-but-older", "2B",
    "A candidate's log is longer than the voter's, but ends in an older term.",
    "Raft2B.LongerLogOfOlderTerm"};
inline const Situation kCandidateLacksEntries{"raft.candidate-lacks-entries", "2B",
    "A candidate's log lacks the last entries of the voter's log.",
    "Raft2B.ShorterLogOfSameTerm Raft2B.VoteByLogNotByCommit "
    "Raft2B.AcknowledgedEntryOutlastsTerm Raft2B.RefusedNewTerms"};

inline const Situation kAskedAfterRestart{"raft.asked-after-restart", "2C",
    "A server votes and restarts. Then another candidate requests its vote in that term.",
    "Raft2C.VoteSurvivesCrash Raft2C.OwnVoteSurvivesCrash Raft2C.VoteAndTermTogether"};
inline const Situation kRestartAfterConflict{"raft.restart-after-conflict", "2C",
    "A server restarts right after it has removed entries.",
    "Raft2C.RemovedEntriesStayRemoved"};
inline const Situation kRestartWithOpenEntries{"raft.restart-with-open-entries", "2C",
    "A leader restarts with entries that no server has applied."};
inline const Situation kAllRestart{"raft.all-restart", "2C",
    "All servers restart, without a leader in between."};

inline const Situation kSnapshot{"raft.snapshot", "2D",
    "A leader sends a snapshot.",
    "Raft2D.InstallReachesService Raft2D.AppliedTerms Raft2D.AbsentFollowerDelaysNobody "
    "Raft2D.SnapshotsMeet Raft2E.SnapshotIsHeard", Situation::kFeature};
inline const Situation kSnapshotWithinLog{"raft.snapshot-within-log", "2D",
    "A snapshot arrives, and the follower has its last entry and later ones.",
    "Raft2D.InstallKeepsWhatFollows"};
inline const Situation kSnapshotMeetsConflict{"raft.snapshot-meets-conflict", "2D",
    "A snapshot arrives, and the follower has entries that conflict with it.",
    "Raft2D.InstallRemovesConflict"};
inline const Situation kNeedlessSnapshot{"raft.needless-snapshot", "2D",
    "A snapshot arrives, and the follower has that one or a newer one.",
    "Raft2D.OldMessagesAfterSnapshot Raft2D.SnapshotsKeepFollower"};
inline const Situation kSnapshotOfOldTerm{"raft.snapshot-of-old-term", "2D",
    "A snapshot arrives from an older term.",
    "Raft2D.OldSnapshotsDelayNobody"};
inline const Situation kLateSnapshotReply{"raft.late-snapshot-reply", "2D",
    "The reply to a snapshot reaches the snapshot's sender in a later term.",
    "Raft2D.LateInstallReply"};
inline const Situation kEntriesInSnapshot{"raft.entries-in-snapshot", "2D",
    "An AppendEntries begins before the follower's snapshot ends.",
    "Raft2D.EntriesBeforeTheSnapshot"};
inline const Situation kCompactsWhileSending{"raft.compacts-while-sending", "2D",
    "A leader gets a newer snapshot from its service while an older one is in flight.",
    "Raft2D.SnapshotWhileSending Raft2D.TwoSnapshotsAtOnce"};
inline const Situation kStandsWithEmptyLog{"raft.stands-with-empty-log", "2D",
    "A server starts an election while its whole log is in its snapshot.",
    "Raft2D.ElectionAfterCompaction"};
inline const Situation kRestartAfterSnapshot{"raft.restart-after-snapshot", "2D",
    "A server restarts right after a snapshot has removed conflicting entries."};

inline const Situation kPreVoteRefused{"raft.pre-vote-refused", "2E",
    "A server rejects a PreVote.",
    "Raft2E.OnlyHeartbeatsLost", Situation::kFeature};
inline const Situation kPreVoteAcrossTerms{"raft.pre-vote-across-terms", "2E",
    "A PreVote arrives from a server in a different term.",
    "Raft2E.HelpFromTheOldTerm Raft2E.LongLogOldTerm"};
inline const Situation kAsksAfterAnswering{"raft.asks-after-answering", "2E",
    "A server replies to a PreVote, hears from no leader, and sends its own PreVote.",
    "Raft2E.PreVotesDelayNobody"};
inline const Situation kLateYes{"raft.late-yes", "2E",
    "A granted pre-vote reaches a server that has since become leader.",
    "Raft2E.LateYes"};
inline const Situation kCandidateIgnored{"raft.candidate-ignored", "2E",
    "A server that has a leader ignores a vote request in a newer term.",
    "Raft2E.LateCampaign"};
inline const Situation kGivesUp{"raft.gives-up", "2E",
    "A leader steps down in its own term.",
    "Raft2E.LonelyLeader", Situation::kFeature};
inline const Situation kTimeoutNow{"raft.timeout-now", "2E",
    "A TimeoutNow arrives.",
    "Raft2E.Transfer", Situation::kFeature};
inline const Situation kOldTimeoutNow{"raft.old-timeout-now", "2E",
    "A TimeoutNow arrives from an older term.",
    "Raft2E.OldTimeoutNow"};
inline const Situation kCommandDuringTransfer{"raft.command-during-transfer", "2E",
    "A leader rejects a command during a leadership transfer.",
    "Raft2E.NothingBehindTimeoutNow"};

inline const Situation kLearner{"raft.learner", "2F",
    "The cluster has a learner.",
    "Raft2F.CrashSweepAdd", Situation::kFeature};
inline const Situation kChangeDuringChange{"raft.change-during-change", "2F",
    "A leader is asked for a change before the previous one is applied.",
    "Raft2F.OneAtATime"};
inline const Situation kChangeTakenBack{"raft.change-taken-back", "2F",
    "A conflict removes a membership change from a log.",
    "Raft2F.TakenBack Raft2F.ChangeOfAnOldSet"};
inline const Situation kLeaderIsNoVoter{"raft.leader-is-no-voter", "2F",
    "A leader is not a voter among the latest members in its log.",
    "Raft2F.StillNeeded Raft2F.LeaderRemovesItself"};
inline const Situation kStrangersVote{"raft.strangers-vote", "2F",
    "A vote request arrives, and the receiver's log does not list both servers as voters.",
    "Raft2F.LearnerVotes Raft2F.StrangerWins Raft2F.AsGoodALog Raft2F.NewMajority "
    "Raft2F.CrashSweepRemove"};
inline const Situation kMembersInSnapshot{"raft.members-in-snapshot", "2F",
    "A server learns of a membership change from a snapshot."};

inline const Situation kJointPhase{"raft.joint-phase", "2G",
    "A leader begins a joint phase.",
    "Raft2G.AllAtOnce", Situation::kFeature};
inline const Situation kInheritsJointPhase{"raft.inherits-joint-phase", "2G",
    "A server is elected while its log ends in a joint phase.",
    "Raft2G.NextLeaderEnds"};
inline const Situation kRestartInJointPhase{"raft.restart-in-joint-phase", "2G",
    "A server restarts while its log ends in a joint phase."};

inline const Situation kRead{"raft.read", "2H",
    "A leader begins a read.",
    "", Situation::kFeature};
inline const Situation kReadAtNewLeader{"raft.read-at-new-leader", "2H",
    "A leader begins a read before an entry from its term is applied.",
    "Raft2H.FirstRead"};
inline const Situation kReadAtOldLeader{"raft.read-at-old-leader", "2H",
    "A leader begins a read, but a newer term has a leader, too.",
    "Raft2H.PausedLeader"};
// clang-format on

}  // namespace tests::raft_situations

#endif  // RAFTLAB_TESTS_ORACLES_SITUATIONS_H_
