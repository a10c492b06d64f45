// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab 2. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_ORACLES_GUESSES_H_
#define RAFTLAB_TESTS_ORACLES_GUESSES_H_

#include "report/guess.h"
#include "tests/oracles/rules.h"

namespace tests::raft_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kTimer[] = "the election timer";
inline constexpr char kNewElection[] = "the code that starts an election";
inline constexpr char kVoteHandler[] = "the RequestVote handler";
inline constexpr char kPreVoteHandler[] = "the PreVote handler";
inline constexpr char kVoteReplies[] = "the handling of vote replies";
inline constexpr char kNewLeader[] = "the code that makes a server leader";
inline constexpr char kNewTerm[] = "the code that adopts a newer term";
inline constexpr char kSending[] = "the code that sends AppendEntries";
inline constexpr char kAppendHandler[] = "the AppendEntries handler";
inline constexpr char kAppendReplies[] = "the handling of AppendEntries replies";
inline constexpr char kCommit[] = "the leader's choice of commitIndex";
inline constexpr char kApplier[] = "the applier";
inline constexpr char kStart[] = "Start()";
inline constexpr char kGetState[] = "GetState()";
inline constexpr char kSnapshot[] = "Snapshot()";
inline constexpr char kInstallHandler[] = "the InstallSnapshot handler";
inline constexpr char kSendingSnapshots[] = "the code that sends InstallSnapshot";
inline constexpr char kSaving[] = "the code that saves";
inline constexpr char kConstructor[] = "the constructor";
inline constexpr char kQuorumCheck[] = "the leader's check of its quorum";
inline constexpr char kTransfer[] = "the leader's part of a transfer";
inline constexpr char kTimeoutNowHandler[] = "the TimeoutNow handler";
inline constexpr char kNewChange[] = "the code that starts a membership change";
inline constexpr char kEndOfChange[] = "the code that completes a membership change";
inline constexpr char kMembers[] = "the code that finds the latest members";
inline constexpr char kReads[] = "the code that answers a read";
inline constexpr char kReceiving[] = "the service's loop that receives from the apply channel";
inline constexpr char kCompacting[] = "the service's call of Snapshot()";

// ---- Elections. ----

inline constexpr Guess kNoCandidate{{kTimer, kNewElection},
                                    "The timer must expire in every role except leader."};
inline constexpr Guess kNothingYet{
    {kTimer}, "If you have written nothing yet, begin with it, RequestVote() and GetState()."};
inline constexpr Guess kEndlessElection{{kNewElection, kTimer},
                                        "Each election timeout must increment currentTerm."};
inline constexpr Guess kSkippedTerms{
    {kNewElection}, "It must increment currentTerm once, and send exactly that term."};
inline constexpr Guess kTermOfPreVote{{kNewElection}, "A PreVote asks for currentTerm + 1."};
inline constexpr Guess kOwnVoteIsEnough{
    {kNewElection}, "The server's own vote may be a majority, and then no reply will come."};
inline constexpr Guess kUnaskedVoter{
    {kNewElection}, "It must ask all other servers at once, each on its own fiber."};
inline constexpr Guess kFalseLogEnd{
    {kNewElection},
    "lastLogIndex and lastLogTerm are those of the last entry, or of the snapshot."};
inline constexpr Guess kEntryOfNoLeader{
    {kNewLeader, kNewElection}, "A new fiber must check the role and the term before it appends."};
inline constexpr Guess kResetByRefusal{
    {kVoteHandler, kNewTerm}, "Rejecting a vote request must not reset the election timer."};
inline constexpr Guess kResetByOldLeader{
    {kAppendHandler, kInstallHandler},
    "A request from an older term must not reset the election timer."};
inline constexpr Guess kSplitVotes{{kTimer}, "Each reset needs a new random timeout."};
inline constexpr Guess kHastyElections{
    {kTimer, kNewElection}, "Each election must reset the timer, for hundreds of milliseconds."};
inline constexpr Guess kWrongRefusal{
    {kVoteHandler, kNewTerm}, "A newer term clears votedFor, and equal logs are up-to-date."};
inline constexpr Guess kWrongComparison{
    {kVoteHandler}, "Compare lastLogTerm first, and lastLogIndex only if the terms are equal."};
inline constexpr Guess kWrongPreVoteRefusal{{kPreVoteHandler}};
inline constexpr Guess kDeafCandidate{{kVoteReplies},
                                      "A reply with a newer term sets currentTerm."};
inline constexpr Guess kUncountedVotes{{kVoteReplies, kNewLeader},
                                       "A candidate's own vote counts, too."};
inline constexpr Guess kMiscount{
    {kVoteReplies, kNewElection},
    "Each election starts a new count, and needs more than half of all servers."};
inline constexpr Guess kLateVote{{kVoteReplies},
                                 "A reply counts only in the round of its request."};
inline constexpr Guess kNoStepDown{{kNewTerm}, "A newer term makes every server a follower."};
inline constexpr Guess kWrongRole{{kGetState}};

// ---- Leaders. ----

inline constexpr Guess kNoHeartbeats{{kNewLeader, kSending},
                                     "A new leader must start sending heartbeats at once."};
inline constexpr Guess kSilentLeader{
    {kSending}, "It must keep calling every follower, without waiting for replies."};
inline constexpr Guess kRareHeartbeats{
    {kSending, kTimer}, "An election timeout must last several heartbeat intervals."};
inline constexpr Guess kUnheardLeader{{kAppendHandler, kTimer},
                                      "Each request from the leader resets the timer."};
inline constexpr Guess kLeaderStartsElection{{kTimer}, "A leader must ignore its timeout."};
inline constexpr Guess kNeedlessStepDown{{kQuorumCheck, kNewLeader}};
inline constexpr Guess kTwoLoops{
    {kVoteReplies}, "A late vote must not make a leader start a second heartbeat loop."};
inline constexpr Guess kSilentUnderLoad{{kSending},
                                        "A new command must not delay the next request."};
inline constexpr Guess kStarvation{
    {kSending, kAppendReplies},
    "A growing log must delay neither a request nor the effect of its reply."};
inline constexpr Guess kWrongStart{{kStart}};

// ---- Logs. ----

inline constexpr Guess kNoEntries{{kSending}, "A request carries the entries from nextIndex on."};
inline constexpr Guess kWrongPreviousTerm{{kSending},
                                          "prevLogTerm is the term of the entry at prevLogIndex."};
inline constexpr Guess kWrongRejection{{kAppendHandler}};
inline constexpr Guess kStuckNextIndex{
    {kAppendReplies, kAppendHandler},
    "Each rejection must move nextIndex towards the place where the logs match."};
inline constexpr Guess kIgnoredSuccess{
    {kAppendReplies}, "A success moves matchIndex and nextIndex to the end of its request."};
inline constexpr Guess kTooFarBack{{kAppendReplies},
                                   "No reply may move nextIndex back over entries that match."};
inline constexpr Guess kIgnoredTerm{{kAppendReplies},
                                    "A reply with a newer term makes a leader step down."};
inline constexpr Guess kNoCommit{{kCommit, kAppendReplies},
                                 "The search for a new commitIndex must include the last index."};
inline constexpr Guess kOwnCopyUncounted{
    {kCommit, kAppendReplies}, "The leader counts towards the majority, up to its last index."};
inline constexpr Guess kNoCommitAlone{
    {kStart}, "A single server gets no replies, so Start() must try to advance commitIndex."};
inline constexpr Guess kNoLeaderCommit{{kSending}, "leaderCommit is the leader's commitIndex."};
inline constexpr Guess kIdleApplier{{kApplier}, "Each change of commitIndex must wake it."};
inline constexpr Guess kFollowerAppliesNothing{
    {kAppendHandler, kApplier},
    "commitIndex follows leaderCommit, and each change wakes the applier."};
inline constexpr Guess kWrongIndex{{kStart, kApplier}, "Both must report the index of the entry."};

// ---- Saves and snapshots. ----

inline constexpr Guess kLostState{{kSaving, kConstructor},
                                  "All that a server saves must be back before anything runs."};
inline constexpr Guess kSplitSave{
    {kInstallHandler, kSnapshot},
    "A shortened log and its snapshot must reach the disk in one save."};
inline constexpr Guess kAppliedAtBoot{{kConstructor, kApplier},
                                      "lastApplied starts at the index of the saved snapshot."};
inline constexpr Guess kStateAtBoot{
    {kConstructor}, "It must restore the snapshot's index and term, and lastApplied starts there."};
inline constexpr Guess kNoSnapshotSent{
    {kSending, kSendingSnapshots},
    "A follower needs a snapshot if its nextIndex is at most the snapshot's last index."};
inline constexpr Guess kSameSnapshot{{kSendingSnapshots},
                                     "The reply moves nextIndex past the snapshot."};
inline constexpr Guess kRejectionAfterInstall{
    {kInstallHandler, kAppendHandler},
    "A snapshot's last index and term take the place of that entry."};
inline constexpr Guess kUndeliveredSnapshot{
    {kInstallHandler, kApplier}, "The service gets an installed snapshot before any later entry."};
inline constexpr Guess kKindOfSnapshot{{kApplier}, "A snapshot has the kind kSnapshot."};

// ---- Transfers, members and reads. ----

inline constexpr Guess kStuckTransfer{{kTransfer}};
inline constexpr Guess kEndlessTransfer{
    {kTransfer, kStart}, "A transfer ends after an election timeout, or with the leader's term."};
inline constexpr Guess kIdleSuccessor{{kTimeoutNowHandler}, "It must start an election at once."};
inline constexpr Guess kRefusedSuccessor{
    {kVoteHandler}, "RequestVoteNow gets a vote even from a server that hears a leader."};
inline constexpr Guess kOpenChange{{kEndOfChange, kNewLeader},
                                   "Try it whenever commitIndex advances, and on a new leader."};
inline constexpr Guess kWrongChange{{kNewChange}};
inline constexpr Guess kStuckRead{{kReads}};

// ---- A service on Raft. ----

inline constexpr Guess kNoEntryOfOwnTerm{{"the service's reaction to a new term"},
                                         "It must start a command, because Raft commits older "
                                         "entries only with one of the leader's term."};
inline constexpr Guess kServiceStopsReceiving{{kReceiving}};

// ---- The checks of the steps on the lab pages, which name functions of the guided skeleton. ----

inline constexpr Guess kStepTimer{{"RunElectionTimer()", "BecomeCandidate()"},
                                  "Each timeout increments the term, in a candidate too."};
inline constexpr Guess kStepReset{
    {"BecomeCandidate()", "ResetElectionTimer()"},
    "A timeout lasts hundreds of milliseconds, and the term starts at 0."};
inline constexpr Guess kStepAsk{
    {"StartElection()", "Others()"},
    "Start a fiber with AskForVote() for each other server, and capture the peer by value."};
inline constexpr Guess kStepRequest{
    {"VoteRequest()"}, "It must fill in the term, after BecomeCandidate() has incremented it."};
inline constexpr Guess kStepGrant{{"RequestVote()", "ResetElectionTimer()"},
                                  "A new term clears the vote, and random timeouts keep the "
                                  "servers from all voting for themselves."};
inline constexpr Guess kStepCount{{"HandleVoteReply()", kGetState},
                                  "A candidate's own vote and one more are a majority of three."};
inline constexpr Guess kStepLead{{"BecomeLeader()", "Lead()"},
                                 "A new fiber must call ReplicateTo() for each other server."};
inline constexpr Guess kStepStart{
    {kStart, "Append()"},
    "A leader adds one entry, and returns is_leader, its index and the term. Indices start at 1."};
inline constexpr Guess kStepSend{{"ReplicateTo()", "HandleAppendReply()"},
                                 "Send the entries from nextIndex on, and move nextIndex to the "
                                 "end of each successful request."};
inline constexpr Guess kStepAccept{
    {"ReplicateTo()", "AppendEntries()"},
    "A follower accepts a request whose prevLogIndex and prevLogTerm match. Index 0 always does."};
inline constexpr Guess kStepNewLeader{{"BecomeLeader()"},
                                      "Each nextIndex begins behind the leader's last entry."};
inline constexpr Guess kStepSave{{kSaving},
                                 "Each change needs a save, and the struct needs the field."};
inline constexpr Guess kStepSnapshot{{kSnapshot},
                                     "It drops the entries through its index, and passes both the "
                                     "state and the snapshot to Save()."};

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {raft_rules::kElectsAlone, kOwnVoteIsEnough},
    {raft_rules::kPreVotesAlone,
     {{kNewElection, kQuorumCheck}, "A single server is a majority for both."}},
    {raft_rules::kMajorityVote, kMiscount},
    {raft_rules::kHoldsElections, kMiscount},
    {raft_rules::kSendsHeartbeats, kNoHeartbeats},
    {raft_rules::kTimerReset,
     {{kAppendHandler}, "It must reset the timer before it looks at the log."}},
    {raft_rules::kVoteResetsTimer, {{kVoteHandler}}},
    {raft_rules::kTimerRuns, {{kVoteHandler, kTimer}}},
    {raft_rules::kNewTermTimer, kResetByRefusal},
    {raft_rules::kHeartbeatRate, kSilentLeader},
    {raft_rules::kIdleRpcs, {{kSending}}},
    {raft_rules::kCommitsAlone, kNoCommitAlone},
    {raft_rules::kSendsEntries, {{kStart, kSending}}},
    {raft_rules::kCommitOwnTerm, {{kCommit}}},
    {raft_rules::kFollowerCommit, {{kAppendHandler}}},
    {raft_rules::kApplyTerm, {{kApplier}}},
    {raft_rules::kApplySoon, kIdleApplier},
    {raft_rules::kApplyEach, kIdleApplier},
    {raft_rules::kFastBackup,
     {{kAppendReplies, kAppendHandler},
      "A rejection says where the conflict begins, and nextIndex jumps there."}},
    {raft_rules::kBytes, {{kAppendReplies, kSending}}},
    {raft_rules::kBytesAfterElection,
     {{kNewLeader}, "Each nextIndex starts at the last index + 1."}},
    {raft_rules::kUsesNextIndex, kNoEntries},
    {raft_rules::kSavesState, {{kSaving}}},
    {raft_rules::kSnapshotOrder, {{kApplier, kInstallHandler}}},
    {raft_rules::kInstallDiscards, {{kInstallHandler}}},
    {raft_rules::kInstallKeeps, {{kInstallHandler}}},
    {raft_rules::kInstallApplies, kUndeliveredSnapshot},
    {raft_rules::kInstallResetsTimer, {{kInstallHandler}}},
    {raft_rules::kLogSize, {{kSnapshot}}},
    {raft_rules::kSavesSnapshots, {{kSnapshot}}},
    {raft_rules::kCompacts, {{kSnapshot}}},
    {raft_rules::kSendsSnapshot, kNoSnapshotSent},
    {raft_rules::kFewInstalls, {{kSending, kSendingSnapshots}}},
    {raft_rules::kAsksForPreVotes, {{kTimer, kNewElection}}},
    {raft_rules::kPreVoteKeepsTerm, {{kPreVoteHandler}}},
    {raft_rules::kPreVoteTimer, {{kPreVoteHandler}}},
    {raft_rules::kStepDown, {{kQuorumCheck}, "A failed call is not a reply."}},
    {raft_rules::kVoteNow, {{kTimeoutNowHandler, kNewElection}}},
    {raft_rules::kTransferLogFirst, kStuckTransfer},
    {raft_rules::kTransferEnds, kEndlessTransfer},
    {raft_rules::kOneVoter, kWrongChange},
    {raft_rules::kOneChange, kWrongChange},
    {raft_rules::kOwnTermFirst, kWrongChange},
    {raft_rules::kOnlyTheChange, kWrongChange},
    {raft_rules::kLearnerFirst, kWrongChange},
    {raft_rules::kVotersCommit, {{kCommit, kMembers}}},
    {raft_rules::kSnapshotMembers, {{kSnapshot, kMembers}}},
    {raft_rules::kReadFresh, {{kReads}}},
    {raft_rules::kReadConfirmed, {{kReads}}},
    {raft_rules::kServiceCompacts,
     {{kCompacting}, "Compare state_size() with the limit after every kind of entry."}},
    {raft_rules::kServiceSnapshots, {{kCompacting}}},
};

}  // namespace tests::raft_guesses

#endif  // RAFTLAB_TESTS_ORACLES_GUESSES_H_
