// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab P (sim/world/situation.h). situations/slot_watch.h detects those of PA and PB,
// and situations/log_watch.h those of PC.

#ifndef RAFTLAB_TESTS_PAXOS_SITUATIONS_H_
#define RAFTLAB_TESTS_PAXOS_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::paxos_situations {

using sim::Situation;

// clang-format off
inline const Situation kRivals{"paxos.rivals", "PA",
    "Two servers use ballots in the same slot.", "PaxosPA.ManyProposers PaxosPA.Duel",
    Situation::kFeature};
inline const Situation kLowPrepare{"paxos.low-prepare", "PA",
    "A Prepare arrives with a ballot below the acceptor's promise.", "PaxosPA.LearnsBallot"};
inline const Situation kLowAccept{"paxos.low-accept", "PA",
    "An Accept arrives with a ballot below the acceptor's promise.", "PaxosPA.Duel"};
inline const Situation kAcceptWithoutPromise{"paxos.accept-without-promise", "PA",
    "An Accept arrives with a higher ballot than all that the acceptor has promised.",
    "PaxosPA.AcceptIsAPromise"};
inline const Situation kBelowAccepted{"paxos.below-accepted", "PA",
    "A request arrives with a ballot below an accepted one, but below no promise to a Prepare.",
    "PaxosPA.AcceptIsAPromise"};
inline const Situation kFarBehind{"paxos.far-behind", "PA",
    "A refusal names a ballot that is at least ten rounds higher.", "PaxosPA.LearnsBallot"};
inline const Situation kNamedProposal{"paxos.named-proposal", "PA",
    "A proposer gets a promise that names an accepted proposal.",
    "PaxosPA.Latecomer PaxosPA.ChangesSides", Situation::kFeature};
inline const Situation kPromisesDisagree{"paxos.promises-disagree", "PA",
    "Two promises for one ballot name different values.", "PaxosPA.HighestBallotWins"};
inline const Situation kLatePromise{"paxos.late-promise", "PA",
    "A promise reaches its proposer after it has begun a later ballot.", "PaxosPA.LatePromise"};
inline const Situation kOvertaken{"paxos.overtaken", "PA",
    "A promise reaches a proposer whose own acceptor has promised a higher ballot.",
    "PaxosPA.OwnPromise"};
inline const Situation kMixedMajority{"paxos.mixed-majority", "PA",
    "A majority has accepted the same value, but not with the same ballot.",
    "PaxosPA.AcksOfOneBallot"};
inline const Situation kEmptyValue{"paxos.empty-value", "PA",
    "A promise names a proposal with the empty value.", "PaxosPA.UnusualValues",
    Situation::kFeature};
inline const Situation kLargeValue{"paxos.large-value", "PA",
    "A promise names a proposal with a value of the largest size.", "PaxosPA.UnusualValues"};
inline const Situation kEqualValues{"paxos.equal-values", "PA",
    "Two servers start a slot with equal values.", "PaxosPA.UnusualValues"};
inline const Situation kLaterSlotFirst{"paxos.later-slot-first", "PA",
    "A slot is decided before an earlier one has begun.", "PaxosPA.AnyOrder"};
inline const Situation kStartOfDecided{"paxos.start-of-decided", "PA",
    "A service starts a slot that only other services know as decided.", "PaxosPA.Latecomer"};
inline const Situation kLateLearner{"paxos.late-learner", "PA",
    "A service hears of a value more than a minute after another service.", "PaxosPA.LongAbsence"};
inline const Situation kLongProposer{"paxos.long-proposer", "PA",
    "A slot is decided more than a minute after its start.", "PaxosPA.LongAbsence"};

inline const Situation kPromiseAfterRestart{"paxos.promise-after-restart", "PB",
    "A request arrives with a ballot below a promise from before the acceptor's restart.",
    "PaxosPB.Restart"};
inline const Situation kProposalAfterRestart{"paxos.proposal-after-restart", "PB",
    "A Prepare arrives at an acceptor that had accepted a proposal before its restart.",
    "PaxosPB.Restart", Situation::kFeature};
inline const Situation kProposerAgain{"paxos.proposer-again", "PB",
    "A server proposes in the same slot before and after a restart."};
inline const Situation kDecisionAgain{"paxos.decision-again", "PB",
    "A service hears of the same decision before and after a restart.", "PaxosPB.Restart"};
inline const Situation kRequestsOverlap{"paxos.requests-overlap", "PB",
    "A request arrives while the acceptor saves for another request of the same slot.",
    "PaxosPB.SlowDisks"};
inline const Situation kOneStillNeeds{"paxos.one-still-needs", "PB",
    "All services but one are done with a slot.", "PaxosPB.Forget PaxosPB.ForgetOneAway"};
inline const Situation kLowerDone{"paxos.lower-done", "PB",
    "A service calls Done() with a lower slot than before.", "PaxosPB.Forget"};
inline const Situation kAllDone{"paxos.all-done", "PB",
    "All services are done with a slot.", "PaxosPB.Forget PaxosPB.Memory", Situation::kFeature};
inline const Situation kRequestForForgotten{"paxos.request-for-forgotten", "PB",
    "A Prepare or Accept arrives for a slot below the acceptor's Min().", "PaxosPB.ForgottenStays"};
inline const Situation kForgottenAfterRestart{"paxos.forgotten-after-restart", "PB",
    "A Prepare or Accept arrives for a slot that the acceptor had forgotten before its restart."};
inline const Situation kStartOfForgotten{"paxos.start-of-forgotten", "PB",
    "A service starts a slot below its server's Min().", "PaxosPB.ForgottenStays"};

inline const Situation kOldLeader{"paxos.old-leader", "PC",
    "An Accept arrives from a leader with a ballot below the acceptor's promise.",
    "PaxosPC.DeafLeader"};
inline const Situation kLeadsAgain{"paxos.leads-again", "PC",
    "A server leads with a second ballot, without a restart in between.",
    "PaxosPC.EarlierBallot", Situation::kFeature};
inline const Situation kLostProposer{"paxos.lost-proposer", "PC",
    "A server has promised a ballot that never leads, and begins phase 1 itself.",
    "PaxosPC.LostProposer"};
inline const Situation kShortLog{"paxos.short-log", "PC",
    "A Prepare asks for slots that a leader has called chosen.", "PaxosPC.ForgottenIsNoHole"};
inline const Situation kUnfinishedSlot{"paxos.unfinished-slot", "PC",
    "A promise names a proposal for a slot that no leader has called chosen.",
    "PaxosPC.Hole PaxosPC.LeaderSaves", Situation::kFeature};
inline const Situation kLogsDisagree{"paxos.logs-disagree", "PC",
    "Two promises for one ballot name different commands for a slot.",
    "PaxosPC.HighestProposal"};
inline const Situation kPromiseOfEarlierBallot{"paxos.promise-of-earlier-ballot", "PC",
    "A promise arrives after its server has begun phase 1 again.", "PaxosPC.LatePromises"};
inline const Situation kPromiseToLeader{"paxos.promise-to-leader", "PC",
    "A promise names a proposal, and arrives after its leader has proposed another command there.",
    "PaxosPC.LatePromises"};
inline const Situation kReplyOfEarlierBallot{"paxos.reply-of-earlier-ballot", "PC",
    "A yes to an Accept reaches its server while it leads with a later ballot.",
    "PaxosPC.EarlierBallot"};
inline const Situation kGap{"paxos.gap", "PC",
    "An Accept has a slot behind one that the acceptor has never got.", "PaxosPC.Hole"};
inline const Situation kNoop{"paxos.no-op", "PC",
    "A leader proposes a no-op.", "PaxosPC.Hole"};
inline const Situation kOldProposal{"paxos.old-proposal", "PC",
    "A slot is called chosen, and the acceptor has only a proposal of a lower ballot for it.",
    "PaxosPC.OldProposal"};
inline const Situation kSnapshotInPromise{"paxos.snapshot-in-promise", "PC",
    "A promise brings a snapshot.", "PaxosPC.ForgottenIsNoHole", Situation::kFeature};
inline const Situation kSnapshotInAccept{"paxos.snapshot-in-accept", "PC",
    "An Accept brings a snapshot.", "PaxosPC.SnapshotEdges", Situation::kFeature};
inline const Situation kLastForgottenSlot{"paxos.last-forgotten-slot", "PC",
    "A Prepare begins with exactly the last slot that the acceptor has forgotten.",
    "PaxosPC.SnapshotEdges"};
inline const Situation kAcceptOfApplied{"paxos.accept-of-applied", "PC",
    "An Accept has a slot that the acceptor's service has applied.",
    "PaxosPC.SnapshotEdges PaxosPC.NewerSnapshot"};
// clang-format on

}  // namespace tests::paxos_situations

#endif  // RAFTLAB_TESTS_PAXOS_SITUATIONS_H_
