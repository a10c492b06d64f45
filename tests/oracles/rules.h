// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 2. They also hold for the Raft below a service. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_ORACLES_RULES_H_
#define RAFTLAB_TESTS_ORACLES_RULES_H_

#include "sim/rule.h"

namespace tests::raft_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{
    "raft.message-fields", kContract, "2A", "Raft paper, Figures 2 and 13",
    "Messages keep the names and types of the given fields. The indices and terms of entries "
    "begin with 1.", {}, {},
    "Check that the message structs keep their given fields, and that nextIndex never falls "
    "below 1."};
inline constexpr Conduct kNoOwnHeartbeat{"raft.no-own-heartbeat", kContract, "2A", "this lab",
    "No RPC of your own replaces AppendEntries. A leader that calls other servers sends an "
    "AppendEntries at least once in {0}.", {absl::Seconds(1)}, {},
    "Check that the leader's heartbeat loop sends AppendEntries."};
inline constexpr Rule kElection{"raft.election", kLiveness, "2A", "Raft paper, 5.2",
    "A connected majority has a leader within {0}.", {absl::Seconds(5)}, {},
    "Check that the election timer starts an election, and that a majority of votes makes the "
    "candidate a leader."};
inline constexpr Conduct kElectsAlone{"raft.election.alone", kLiveness, "2A", "Raft paper, 5.2",
    "A cluster of one server elects that server. If it does not, later stages test with more servers.",
    {}, {},
    "Check for a majority as soon as Raft starts an election: the candidate's own vote may be "
    "enough."};
inline constexpr Rule kHardElection{"raft.hard-election", kLiveness, "2A", "Raft paper, 5.2",
    "After a split vote, a crash or a partial partition, a connected majority has a leader "
    "within {0}. Heartbeats of a deposed leader do not prevent this.", {absl::Seconds(10)}, {},
    "Check that each election timeout is a new random time, and that requests of an older term "
    "do not reset the timer."};
inline constexpr Rule kOneLeader{"raft.one-leader", kSafety, "2A", "Raft paper, Figure 3",
    "A term has at most one leader.", {}, {},
    "Check that a candidate counts only votes of its currentTerm, and that the RequestVote "
    "handler checks and sets votedFor."};
inline constexpr Rule kMajorityVote{"raft.majority-vote", kSafety, "2A", "Raft paper, 5.2",
    "A leader has the votes of a majority of all servers, all from its own term. Each voter "
    "counts once.", {}, {},
    "Check that each election clears the votes, and that a candidate needs granted votes of its "
    "currentTerm from more than half of all servers."};
inline constexpr MainTask kHoldsElections{
    "raft.majority-vote.never", kSafety, "2A", "Raft paper, 5.2",
    "Servers hold an election: nobody leads before any server has asked for a vote.", {}, {},
    "Check that a candidate sends RequestVote, and that GetState() reports a leader only after a "
    "majority has voted for it."};
inline constexpr Conduct kLeadOwnTerm{"raft.lead-own-term", kSafety, "2A", "Raft paper, 5.1",
    "A server acts as leader only in a term in which it stood for election. The first election "
    "begins term 1.", {}, {},
    "Check that a newer term makes a leader a follower, and that its heartbeat loop reads the "
    "role and currentTerm under one lock."};
inline constexpr Conduct kOneVote{"raft.one-vote", kSafety, "2A", "Raft paper, 5.2",
    "A server votes for at most one candidate in a term.", {}, {},
    "Check that each vote sets votedFor, including a candidate's own, and that only a newer term "
    "clears it."};
inline constexpr Conduct kVoteAfterElection{"raft.one-vote.late", kSafety, "2A", "Raft paper, 5.2",
    "A server whose candidate has lost the election does not vote again in that term.", {}, {},
    "Check that only a newer term clears votedFor, and that the RequestVote handler tests it."};
inline constexpr Conduct kNewestTerm{"raft.newest-term", kSafety, "2A", "Raft paper, Figure 2",
    "A server adopts a newer term from a request or reply within {0}, and replies with that term. "
    "Its term never falls. It may ignore vote requests for {1} after it has heard a leader.",
    {absl::Milliseconds(250), absl::Seconds(5)}, {},
    "Check that every request and reply with a newer term sets currentTerm and makes the server "
    "a follower."};
inline constexpr Conduct kOldTerm{"raft.old-term", kSafety, "2A", "Raft paper, 5.1",
    "A server refuses every request of an older term.", {}, {},
    "Check that the handler refuses at once if the request's term is below currentTerm."};
inline constexpr Rule kSameTerm{"raft.same-term", kLiveness, "2A", "Raft paper, 5.1",
    "A leader's heartbeats bring all connected servers into its term within {0}.",
    {absl::Milliseconds(50)}, {},
    "Check that a new leader sends heartbeats at once, that the AppendEntries handler adopts "
    "their term, and that GetState() returns currentTerm."};
inline constexpr Rule kLeaderStays{"raft.leader-stays", kLiveness, "2A", "Raft paper, 5.6",
    "A leader keeps its term while a majority hears it and nothing else fails.", {}, {},
    "Check that only a newer term makes a leader step down, that it ignores its election timer, "
    "and that GetState() and Start() return currentTerm."};
inline constexpr MainTask kSendsHeartbeats{
    "raft.leader-stays.never", kLiveness, "2A", "Raft paper, 5.2",
    "Leaders send heartbeats: a leader does not lose its term before any AppendEntries was sent.",
    {}, {},
    "Check that a server starts its heartbeat loop when it becomes leader."};
inline constexpr Conduct kTimerReset{"raft.timer-reset", kLiveness, "2A", "Raft paper, Figure 2",
    "Each request of the current leader resets the election timer, even a refused request. A "
    "candidate of that term becomes a follower.", {}, {},
    "Check that the AppendEntries handler makes the server a follower and resets the election "
    "timer before it looks at the log."};
inline constexpr Conduct kVoteResetsTimer{
    "raft.vote-resets-timer", kLiveness, "2A", "Raft paper, Figure 2",
    "After it has granted a vote, a server begins no election for {0}.",
    {absl::Milliseconds(100)}, {},
    "Check that the RequestVote handler resets the election timer when it grants a vote."};
inline constexpr Rule kTimerRuns{"raft.timer-runs", kLiveness, "2A", "Raft paper, Figure 2",
    "A server that hears no leader stands for election within {0}. Requests that it refuses do "
    "not reset its timer.", {absl::Seconds(5)}, {},
    "Check that a refused vote or a request of an older term does not reset the election timer, "
    "and that a candidate times out, too."};
inline constexpr Conduct kHeartbeatRate{"raft.heartbeat-rate", kBudget, "2A", "this lab",
    "A leader sends each follower at least {0} heartbeats a second, also while calls fail and "
    "afterwards. A lower rate is a warning, and a rate below {1} fails.", {5, 3}, {},
    "Check the pause in the heartbeat loop, and that a failed call does not delay later "
    "heartbeats."};
inline constexpr Conduct kRpcBudget{"raft.rpc-budget", kBudget, "2A", "this lab",
    "A run makes at most {0} RPCs a second from each server to each other server. It may add {1} "
    "for each server and command, and {2} more.", {60, 20, 1'000}, {},
    "Check that the heartbeat loop pauses, and that a reply does not always cause another "
    "request."};

inline constexpr Rule kAgreement{"raft.agreement", kLiveness, "2B", "Raft paper, 5.3",
    "The servers of a connected majority apply a command within {0}, and within {1} if the "
    "leader's term lasts. On an unreliable network, time without a leader does not count, up to "
    "{2} in all.", {absl::Seconds(10), absl::Seconds(2), absl::Seconds(30)}, {},
    "Follow the entry from Start() through the follower's log, matchIndex and commitIndex to "
    "lastApplied, and check where it stops."};
inline constexpr Conduct kCommitsAlone{"raft.agreement.alone", kLiveness, "2B", "Raft paper, 5.3",
    "A cluster of one server commits its commands. If it does not, later stages test with more "
    "servers.", {}, {},
    "Check that Raft's Start() tries to advance commitIndex: a single server gets no replies."};
inline constexpr MainTask kSendsEntries{"raft.agreement.never", kLiveness, "2B", "Raft paper, 5.3",
    "A leader sends the entries of its log to its followers.", {}, {},
    "Check that Start() appends to the log, and that AppendEntries carries the entries from "
    "nextIndex on."};
inline constexpr Rule kCatchUp{"raft.catch-up", kLiveness, "2B", "Raft paper, 5.3",
    "A connected server applies a committed entry within {0}.", {absl::Seconds(30)}, {},
    "Check the leader's nextIndex for the follower that is behind, and that the follower's "
    "commitIndex follows leaderCommit."};
inline constexpr Rule kNextIndex{"raft.next-index", kLiveness, "2B", "Raft paper, 5.3",
    "A leader moves nextIndex back after a refusal. It sends the same refused request fewer than "
    "{0} times.", {20'000}, {},
    "Check that a refused AppendEntries lowers nextIndex, and that the follower accepts a "
    "matching prevLogIndex."};
inline constexpr Rule kStartAppends{"raft.start-appends", kContract, "2B", "Raft paper, Figure 2",
    "A leader accepts each command, also an equal one, and also if it reaches nobody. Commands "
    "in a row get consecutive indices.", {}, {},
    "Check that Start() on a leader always appends exactly one entry, and returns its index."};
inline constexpr Rule kStartIndex{"raft.start-index", kSafety, "2B", "Raft paper, Figure 2",
    "A new command gets an index after all committed entries. It stays there while the leader's "
    "term lasts. No other entry is applied with this index and term.", {}, {},
    "Check that Start() returns the index of its new entry, and that the ApplyMsg has that "
    "entry's index, kind and command."};
inline constexpr Rule kApplyOrder{"raft.apply-order", kContract, "2B", "Raft paper, Figure 2",
    "A server applies entries in the order of the log, each once.", {}, {},
    "Check that a single fiber applies entries, that it advances lastApplied by one, and that "
    "ApplyMsg::index is lastApplied."};
inline constexpr Conduct kApplyTerm{"raft.apply-term", kContract, "2B", "raft/apply.h",
    "An applied entry or snapshot carries the term of the entry at its index.", {}, {},
    "Check that ApplyMsg::term is the term of the entry, not currentTerm."};
inline constexpr Rule kSameEntry{"raft.same-entry", kSafety, "2B", "Raft paper, Figure 3",
    "All servers apply the same entry at an index.", {}, {},
    "Check that the AppendEntries handler tests prevLogTerm, replaces conflicting entries, and "
    "keeps commitIndex within the request's entries."};
inline constexpr Rule kGivenCommands{"raft.given-commands", kSafety, "2B", "Raft paper, Figure 2",
    "Each applied command was given to Start(), with the same bytes, and at least as often. An "
    "entry of Raft's own is applied as kNoop.", {}, {},
    "Check the kind and data of the ApplyMsg, and that Start() and the AppendEntries handler "
    "append each entry only once."};
inline constexpr Rule kAnyCommand{"raft.any-command", kContract, "2B", "this lab",
    "A command has 1 to {0} bytes of any value.",
    {200'000}, {},
    "Check that no code treats a command as a C string, or limits its size."};
inline constexpr Rule kCommitMajority{"raft.commit-majority", kSafety, "2B", "Raft paper, 5.3",
    "An entry is committed only when a majority has acknowledged it. A success counts only for "
    "the entries and the term of its request.", {}, {},
    "Check that commitIndex needs a majority of matchIndex. A new leader resets matchIndex, and "
    "a success of its term sets it to prevLogIndex + the number of entries sent."};
inline constexpr Rule kCommitOwnTerm{
    "raft.commit-own-term", kSafety, "2B", "Raft paper, 5.4.2, Figure 8",
    "A leader counts replicas only for entries of its own term. Older entries are committed with "
    "them.", {}, {},
    "Check that the leader advances commitIndex to N only if log[N].term is currentTerm."};
inline constexpr Conduct kFollowerCommit{"raft.follower-commit", kSafety, "2B", "Raft paper, Figure 2",
    "A follower commits no further than leaderCommit, and no further than the last entry that a "
    "request has checked.", {}, {},
    "Check that the AppendEntries handler sets commitIndex to min(leaderCommit, prevLogIndex + "
    "the number of entries), and that lastApplied stops there."};
inline constexpr Conduct kPreviousEntry{"raft.previous-entry", kSafety, "2B", "Raft paper, Figure 2",
    "A follower refuses a request unless its log has the entry at prevLogIndex with the term "
    "prevLogTerm.", {}, {},
    "Check that the AppendEntries handler refuses unless the log has prevLogTerm at "
    "prevLogIndex."};
inline constexpr Rule kLogMatching{"raft.log-matching", kSafety, "2B", "Raft paper, Figure 3",
    "Two logs with an entry of the same index and term are identical up to that entry. Terms in "
    "a log never fall, and never exceed the server's term.", {}, {},
    "Check that the leader sends the entries right after prevLogIndex, and that the "
    "AppendEntries handler tests prevLogTerm and truncates the log at a conflict."};
inline constexpr Rule kAppendOnly{"raft.append-only", kSafety, "2B", "Raft paper, Figure 3",
    "A leader never overwrites or deletes entries in its log.", {}, {},
    "Check that prevLogTerm and the entries of an AppendEntries fit its prevLogIndex, and that a "
    "leader never truncates its log."};
inline constexpr Rule kLeaderCompleteness{
    "raft.leader-completeness", kSafety, "2B", "Raft paper, Figure 3",
    "A committed entry is in the logs of all later leaders.", {}, {},
    "Check lastLogIndex and lastLogTerm in RequestVote, how the voter compares them with its "
    "log, and that only a conflict truncates a log."};
inline constexpr Conduct kUpToDate{"raft.up-to-date", kSafety, "2B", "Raft paper, 5.4.1",
    "A server votes only for a candidate with a log that is at least as up-to-date as its own.",
    {}, {},
    "Check that every vote in the RequestVote handler depends on the logs: compare lastLogTerm "
    "first, and lastLogIndex only if the terms are equal."};
inline constexpr Rule kKeepEntries{"raft.keep-entries", kSafety, "2B", "Raft paper, Figure 2",
    "A server deletes entries only from the first conflict with its leader's log on.", {}, {},
    "Check that the AppendEntries handler truncates the log only at an entry whose term "
    "conflicts: a late request must remove nothing."};
inline constexpr Rule kConflict{"raft.conflict", kSafety, "2B", "Raft paper, Figure 2",
    "A follower deletes a conflicting entry, and all entries after it.", {}, {},
    "Check that the AppendEntries handler truncates the log at the first entry whose term "
    "conflicts."};
inline constexpr Conduct kNewTermTimer{"raft.new-term-timer", kLiveness, "2B", "Raft paper, Figure 2",
    "A server that only refuses votes in ever newer terms stands for election within {0}.",
    {absl::Seconds(3)}, {},
    "Check that neither a refused RequestVote nor adopting its term resets the election timer."};
inline constexpr Conduct kApplySoon{"raft.apply-soon", kBudget, "2B", "this lab",
    "A server applies an entry within {0} on average after it knows of the commit.",
    {absl::Milliseconds(30)}, {},
    "Check that each change of commitIndex wakes the applier, on leaders and on followers."};
inline constexpr Conduct kApplyEach{"raft.apply-each", kBudget, "2B", "this lab",
    "A server applies each entry within {0} after it knows of the commit.",
    {absl::Milliseconds(80)}, {},
    "Check that each change of commitIndex wakes the applier, and that it waits only while "
    "lastApplied has reached commitIndex."};
inline constexpr Conduct kFastBackup{"raft.fast-backup", kBudget, "2B", "Raft paper, 5.3",
    "A leader needs at most {0} refusals to get past {1} entries that a follower lacks or must "
    "replace.", {25, 100}, {},
    "Check that a refused AppendEntries tells the leader where the conflict begins, and that "
    "nextIndex jumps there."};
inline constexpr Conduct kBytes{"raft.bytes", kBudget, "2B", "this lab",
    "Three servers send at most {0} bytes for {1} commands of {2} bytes each.",
    {200'000, 10, 5'000}, {},
    "Check that a successful AppendEntries advances nextIndex, and that the leader sends only "
    "the entries from nextIndex on."};
inline constexpr Conduct kBytesAfterElection{"raft.bytes-after-election", kBudget, "2B", "this lab",
    "Two servers with equal logs send at most {0} bytes to elect a leader and to agree on a "
    "short command.", {50'000}, {},
    "Check that a new leader sets each nextIndex to its last index + 1, and sends only the "
    "entries from there on."};
inline constexpr MainTask kUsesNextIndex{
    "raft.bytes-after-election.whole-log", kBudget, "2B", "Raft paper, 5.3",
    "Leaders use nextIndex: the bytes for a new command, and those after an election, do not both "
    "grow with the whole log.", {}, {},
    "Check that prevLogIndex is the follower's nextIndex - 1, and that the entries begin at "
    "nextIndex."};
inline constexpr Conduct kElectionRpcs{"raft.election-rpcs", kBudget, "2B", "this lab",
    "Three servers make at most {0} RPCs until the test sees their first leader.", {30}, {},
    "Check that starting an election resets the election timer, and that the heartbeat loop "
    "pauses."};
inline constexpr Conduct kCommandRpcs{"raft.command-rpcs", kBudget, "2B", "this lab",
    "Three servers make at most {0} RPCs for {1} commands that come one right after the other.",
    {100, 12}, {},
    "Check that Start(), the heartbeat loop and the handling of replies do not all send the same "
    "AppendEntries."};
inline constexpr Conduct kIdleRpcs{"raft.idle-rpcs", kBudget, "2B", "this lab",
    "An idle cluster makes at most {0} RPCs a second for each server.", {20}, {},
    "Check the pause in the heartbeat loop, and that a reply does not always cause another "
    "request."};

inline constexpr Conduct kSaveTerm{"raft.save-term", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves a new term before any message of that term leaves. It restarts as a follower "
    "in the saved term.", {}, Rule::kAboutSaves,
    "Check that each change of currentTerm is saved, both when stepping down and when starting "
    "an election, and that the constructor restores it."};
inline constexpr Conduct kSaveVote{"raft.save-vote", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves its vote before the reply leaves, and keeps the vote after a restart.",
    {}, Rule::kAboutSaves,
    "Check that each change of votedFor is saved before a message leaves, and that the "
    "constructor restores it."};
inline constexpr Conduct kSaveEntries{"raft.save-entries", kSafety, "2C", "Raft paper, Figure 2",
    "A follower saves entries before it acknowledges them. A leader saves an entry before it "
    "counts itself for that entry.", {}, Rule::kAboutSaves,
    "Check that Start() and the AppendEntries handler store each new entry in the log, and save "
    "the log before they return."};
inline constexpr MainTask kSavesState{"raft.save-entries.never", kSafety, "2C", "Raft paper, Figure 2",
    "Servers save their logs: between Start() and the commit, some server calls Save().", {},
    Rule::kAboutSaves,
    "Check that each change of currentTerm, votedFor or the log is saved, and that the "
    "constructor restores them."};

inline constexpr Rule kSnapshotOrder{"raft.snapshot-order", kContract, "2D", "Raft paper, 7",
    "A service gets no snapshot that is older than its last applied index.", {}, {},
    "Check that the InstallSnapshot handler ignores an old snapshot, and that the applier "
    "delivers only a snapshot beyond lastApplied."};
inline constexpr Conduct kSnapshotRepeat{"raft.snapshot-order.repeat", kContract, "2D",
    "Raft paper, 7", "A service gets no snapshot that ends at its last applied index.", {}, {},
    "Check that lastApplied moves to the snapshot's index, both when the applier delivers a "
    "snapshot and at boot."};
inline constexpr Rule kSnapshotContent{"raft.snapshot-content", kSafety, "2D", "Raft paper, 7",
    "A snapshot has the unchanged bytes that a service made at its index. It covers only applied "
    "entries.", {}, {},
    "Check that a snapshot's bytes stay with their index in Snapshot(), InstallSnapshot and the "
    "ApplyMsg, and that no other save drops them."};
inline constexpr Rule kInstallDiscards{
    "raft.install-discards", kSafety, "2D", "Raft paper, Figure 13",
    "A follower discards its whole log if the log contradicts a snapshot.", {}, {},
    "Check that the InstallSnapshot handler discards the log unless it has lastIncludedTerm at "
    "lastIncludedIndex."};
inline constexpr Rule kInstallKeeps{"raft.install-keeps", kSafety, "2D", "Raft paper, Figure 13",
    "A follower keeps the entries after a snapshot that agrees with its log. Old requests remove "
    "no applied entries.", {}, {},
    "Check that the InstallSnapshot handler ignores an old snapshot, and keeps the later entries "
    "if the log has lastIncludedTerm at lastIncludedIndex."};
inline constexpr Rule kInstallApplies{
    "raft.install-applies", kLiveness, "2D", "Raft paper, Figure 13",
    "The service gets an installed snapshot within {0}, even if no entry follows.",
    {absl::Seconds(2)}, {},
    "Check that the InstallSnapshot handler advances commitIndex and wakes the applier."};
inline constexpr Conduct kInstallResetsTimer{
    "raft.install-resets-timer", kLiveness, "2D", "Raft paper, Figure 13",
    "After each snapshot of its leader, a follower begins no election for {0}.",
    {absl::Milliseconds(120)}, {},
    "Check that the InstallSnapshot handler resets the election timer before it looks at the "
    "snapshot."};
inline constexpr Conduct kLogSize{"raft.log-size", kBudget, "2D", "this lab",
    "The saved state stays below {0} bytes if the service makes a snapshot every {1} entries. It "
    "may be larger for {2}.", {2'000, 10, absl::Seconds(1)}, {},
    "Check that Snapshot() removes the covered entries from the log, and saves the shorter log."};
inline constexpr Rule kSavesSnapshots{"raft.log-size.no-snapshot", kBudget, "2D", "this lab",
    "A server saves the snapshots of its service, with a shorter log. Without them, no test of "
    "snapshots can pass.",
    {}, {},
    "Check that Snapshot() saves the snapshot together with the shorter log."};
inline constexpr MainTask kCompacts{"raft.log-size.never", kBudget, "2D", "Raft paper, 7",
    "Servers compact their logs again and again: a saved state that has outgrown its budget does "
    "not just keep growing.", {}, {},
    "Check that Snapshot() removes the covered entries from the log, and saves the shorter log."};
inline constexpr Rule kSendsSnapshot{"raft.agreement.no-install", kLiveness, "2D", "Raft paper, 7",
    "A leader sends InstallSnapshot to a follower that has missed hundreds of entries.", {}, {},
    "Check that the leader sends InstallSnapshot when nextIndex lies inside its snapshot, and "
    "that Snapshot() drops the covered entries from memory."};
inline constexpr Conduct kFewInstalls{"raft.few-installs", kBudget, "2D", "this lab",
    "While nothing fails, at most one InstallSnapshot is sent for every {0} entries.", {3}, {},
    "Check that the leader sends InstallSnapshot only when nextIndex lies inside its snapshot, "
    "and that the reply advances nextIndex."};
inline constexpr Conduct kFreeMemory{"raft.free-memory", kBudget, "2D", "this lab",
    "A server's memory grows by at most {0} percent of the size of the commands that snapshots "
    "have replaced.", {75}, {},
    "Check that neither the log, a queue of the applier nor the arguments of a call keep entries "
    "that a snapshot covers."};

inline constexpr Conduct kPreVoteFirst{"raft.pre-vote-first", kSafety, "2E", "dissertation, 9.6",
    "A server begins a term only after a majority has said yes to its PreVote for that term. A "
    "yes counts until the term changes or a leader is heard.", {}, {},
    "The handling of replies to PreVote: which replies it counts. Each round must begin a new "
    "count, and the election timer must start a round first. Then the handler of AppendEntries: it "
    "must note that a leader was heard."};
inline constexpr MainTask kAsksForPreVotes{
    "raft.pre-vote-first.never", kSafety, "2E", "dissertation, 9.6",
    "Servers use PreVote: a candidate has the yes of another server before it begins a term.", {}, {},
    "The election timer: it must start a round of PreVote, and not an election."};
inline constexpr Conduct kPreVotesAlone{
    "raft.election.alone-with-pre-vote", kLiveness, "2E", "dissertation, 9.6",
    "A cluster of one server also works with PreVote and CheckQuorum. If it does not, later stages "
    "test with more servers.", {}, {},
    "The start of a PreVote round, and the leader's check of its quorum: one of one is a majority."};
inline constexpr Conduct kPreVoteKeepsTerm{
    "raft.pre-vote-keeps-term", kSafety, "2E", "dissertation, 9.6",
    "A PreVote does not change the receiver's term.", {}, {},
    "The handler of PreVote."};
inline constexpr Conduct kPreVoteTimer{"raft.pre-vote-timer", kLiveness, "2E", "dissertation, 9.6",
    "A PreVote does not reset the election timer. A server that hears no leader sends its own "
    "PreVote within {0}.", {absl::Seconds(6)}, {},
    "The handler of PreVote: it must not restart the election timer."};
inline constexpr Conduct kLoyalty{"raft.loyalty", kSafety, "2E", "Raft paper, 6",
    "A server that has heard its leader in the last {0} refuses a PreVote. It also ignores a "
    "RequestVote and its term.", {absl::Milliseconds(50)}, {},
    "The check for a current leader in the handlers of PreVote and RequestVote, and the time that "
    "the handler of AppendEntries notes for it."};
inline constexpr Rule kSteadyLeader{"raft.steady-leader", kLiveness, "2E", "dissertation, 4.2.3",
    "No server deposes a leader that a majority hears. The servers that reach this leader apply "
    "each command within {0}.", {absl::Seconds(2)}, {},
    "The check for a current leader in the handlers of RequestVote and PreVote, also on the leader "
    "itself. Then the leader's check that a majority still answers it."};
inline constexpr Rule kStepDown{"raft.step-down", kLiveness, "2E", "dissertation, 6.2",
    "A leader steps down within {0} if no majority answers it.", {absl::Seconds(5)}, {},
    "The leader's check that a majority still answers it, and the loop that makes this check. Then "
    "the place that notes an answer: a call without a reply does not count as an answer."};
inline constexpr Rule kNoLonelyTerm{"raft.no-lonely-term", kLiveness, "2E", "dissertation, 9.6",
    "A server that reaches no majority begins no term.", {}, {},
    "The election timer, which must start a round of PreVote first. Then the count of the replies "
    "to PreVote."};
inline constexpr Rule kLostCandidate{"raft.lost-candidate", kLiveness, "2E", "Raft paper, Figure 2",
    "If one connected server is in a newer term, all servers have the same term within {0}.",
    {absl::Seconds(10)}, {},
    "The handler of AppendEntries: it must refuse an older term, and reply with its own term. Then "
    "the handling of that reply, which must make the leader step down."};
inline constexpr Conduct kVoteNow{"raft.vote-now", kSafety, "2E", "dissertation, 3.10, 4.2.3",
    "A candidate sends RequestVoteNow only after a TimeoutNow. In that election it sends no "
    "RequestVote.", {}, {},
    "The election that the handler of TimeoutNow starts, and the RPC that each kind of election "
    "sends. Then the check for a TimeoutNow of an older term."};
inline constexpr Rule kTransfer{"raft.transfer", kLiveness, "2E", "dissertation, 3.10",
    "A leader hands over to a connected successor within {0}, with one election.",
    {absl::Seconds(2)}, {},
    "The path of a transfer: the leader's TimeoutNow, the successor's election, and its start as "
    "leader."};
inline constexpr Conduct kTransferLogFirst{
    "raft.transfer-log-first", kSafety, "2E", "dissertation, 3.10",
    "A leader sends TimeoutNow only after its successor has received all its entries.", {}, {},
    "The leader's condition for sending TimeoutNow."};
inline constexpr Rule kTransferNoCommand{
    "raft.transfer-no-command", kContract, "2E", "dissertation, 3.10",
    "A leader takes no command while it hands over.", {}, {},
    "The check for a transfer in Start(), and the time for which a transfer lasts."};
inline constexpr Rule kTransferToLaggard{
    "raft.transfer-to-laggard", kLiveness, "2E", "dissertation, 3.10",
    "A successor that lacks {1} entries leads within {0}, if the leader is asked once a second.",
    {absl::Seconds(15), 300}, {},
    "The leader's condition for sending TimeoutNow, which must run after each success of the "
    "successor."};
inline constexpr Rule kOnlyLeaderTransfers{
    "raft.only-leader-transfers", kContract, "2E", "raft/raft.h",
    "TransferLeadership() returns false on a server that does not lead.", {}, {},
    "TransferLeadership(): its check of the role."};
inline constexpr Rule kTransferEnds{"raft.transfer-ends", kLiveness, "2E", "dissertation, 3.10",
    "If its successor is down, a leader takes commands again within {0}.", {absl::Seconds(5)}, {},
    "The time for which a transfer lasts, and the check for a transfer in Start()."};

inline constexpr Rule kOneVoter{"raft.one-voter", kSafety, "2F", "dissertation, 4.1",
    "A change adds or removes one voter. The last voter stays.", {}, {},
    "ChangeMembers() or ReplaceVoters(): the new members that it puts into the entry. Then the "
    "search for the latest members in the log and the snapshot, from which it begins."};
inline constexpr Conduct kOneChange{"raft.one-change", kSafety, "2F", "dissertation, 4.1",
    "A leader begins a change only when the last change is committed.", {}, {},
    "ChangeMembers() and ReplaceVoters(): their check that the last change is committed."};
inline constexpr Conduct kOwnTermFirst{"raft.own-term-first", kSafety, "2F", "this lab",
    "A leader commits an entry of its own term before it adds or removes a voter.", {}, {},
    "ChangeMembers() and ReplaceVoters(): their check for a committed entry of the leader's term."};
inline constexpr Rule kVotersCommit{"raft.voters-commit", kSafety, "2F", "dissertation, 4.1, 4.2.2",
    "An entry is committed only by a majority of the latest voters in the leader's log. The "
    "leader counts only if it is a voter.", {}, {},
    "The count of a majority among the voters, and the search for the latest members in the log "
    "and the snapshot. Then the new members that a change puts into its entry."};
inline constexpr Rule kSnapshotMembers{"raft.snapshot-members", kSafety, "2F", "Raft paper, 7",
    "A snapshot begins with the members as of its last index.", {}, {},
    "Snapshot(): the members that it puts before the service's bytes, and the search for the "
    "members at an index."};
inline constexpr Rule kChangeEnds{"raft.change-ends", kLiveness, "2F", "dissertation, 4.1",
    "A change is committed within {0}, if the leader is asked again and again. Its entry is "
    "applied as kNoop, with the members.", {absl::Seconds(20)}, {},
    "The conditions under which a leader begins a change, and the servers to which it sends "
    "entries."};
inline constexpr MainTask kBeginsChanges{
    "raft.change-ends.never", kLiveness, "2F", "dissertation, 4.1",
    "Leaders change the members: ChangeMembers() does not refuse every change.", {}, {},
    "ChangeMembers(): its conditions for a change, and the entry that it appends."};
inline constexpr Rule kSenselessChange{"raft.senseless-change", kContract, "2F", "raft/raft.h",
    "ChangeMembers() returns index 0 if it is asked to add a member, to promote a server that is not a "
    "learner, or to remove a server that is not a member.", {}, {},
    "The code that builds the new members in ChangeMembers(): its checks of the server's present role."};
inline constexpr Rule kOnlyTheChange{"raft.only-the-change", kContract, "2F", "this lab",
    "A change does only what was asked. A removed voter does not become a learner, and each other "
    "learner stays.", {}, {},
    "The code that builds the new members in ChangeMembers() or ReplaceVoters(), and at the end of a "
    "joint phase. Then the search for the latest members, from which they begin."};
inline constexpr Rule kSuccessorVotes{"raft.successor-votes", kContract, "2F", "this lab",
    "TransferLeadership() returns false if the successor is not a voter.", {}, {},
    "TransferLeadership(): its check that the successor is a voter."};
inline constexpr Rule kLearnerFirst{"raft.learner-first", kLiveness, "2F", "dissertation, 4.2.1",
    "A learner becomes a voter only if it has all committed entries, and has answered in the last {0}.",
    {absl::Seconds(5)}, {},
    "The leader's check that a learner has caught up, before it becomes a voter."};
inline constexpr Rule kRemovedLeader{"raft.removed-leader", kLiveness, "2F", "dissertation, 4.2.2",
    "A leader steps down when its removal is committed. A voter leads within {0}.",
    {absl::Seconds(10)}, {},
    "The leader's step after each new commit index: it must step down when its removal is "
    "committed."};

inline constexpr Rule kJointPhase{"raft.joint-phase", kSafety, "2G", "Raft paper, 6",
    "A joint phase has the old and the new voters, and needs a majority of each. It ends with "
    "the new voters, after its entry is committed.", {}, {},
    "The count of a majority in a joint phase, and the step that ends this phase: its condition "
    "and its members. Then the joint members that ReplaceVoters() makes."};
inline constexpr Rule kSenselessVoters{"raft.senseless-voters", kContract, "2G", "raft/raft.h",
    "ReplaceVoters() returns index 0 for an empty set, and for a set with a server that is not a "
    "member.", {}, {},
    "The code that builds the joint members in ReplaceVoters(): its checks of the new voters."};
inline constexpr Rule kJointPhaseEnds{"raft.joint-phase-ends", kLiveness, "2G", "dissertation, 4.3",
    "Any leader ends a joint phase without being asked, within {0}.", {absl::Seconds(10)}, {},
    "The step that ends a joint phase. It must run after each new commit index, and for a new "
    "leader."};
inline constexpr MainTask kBeginsJointPhases{
    "raft.change-ends.no-joint-phase", kLiveness, "2G", "Raft paper, 6",
    "Leaders begin joint phases: ReplaceVoters() does not refuse every set of voters.", {}, {},
    "ReplaceVoters(): its conditions for a change, and the joint members that it appends."};

inline constexpr Rule kReadId{"raft.read-id", kContract, "2H", "raft/apply.h",
    "The answer to a read carries the id that StartRead() received on that server.", {}, {},
    "StartRead(): the ApplyMsg that answers a read."};
inline constexpr Rule kReadFresh{"raft.read-fresh", kSafety, "2H", "dissertation, 6.4",
    "The index of a read covers every entry that was applied before the read began.", {}, {},
    "The wait of a read: the index that it chooses, and its conditions for an answer. Then "
    "StartRead(): the index in the ApplyMsg that answers the read."};
inline constexpr Rule kReadConfirmed{"raft.read-confirmed", kSafety, "2H", "dissertation, 6.4",
    "A leader answers a read only after a majority of the voters has answered requests that left "
    "after the read began.", {}, {},
    "The leader's check that a majority has confirmed it since the read began, and the times that "
    "it notes for each reply."};
inline constexpr Rule kReadEnds{"raft.read-ends", kLiveness, "2H", "dissertation, 6.4",
    "With a connected majority, a read ends within {0}, also if nobody writes. A leader that keeps "
    "its term answers every read.",
    {absl::Seconds(10)}, {},
    "The wait of a read, and the entry of its own term that a new leader needs for it."};
inline constexpr Conduct kReadSpeed{"raft.read-speed", kBudget, "2H", "this lab",
    "A read takes at most {0} on average.", {absl::Milliseconds(50)}, {},
    "The wait of a read: it must start a round of heartbeats at once, and wake up at each reply. "
    "Then the handling of replies to AppendEntries, which must wake it."};
inline constexpr MainTask kReadNoEntry{"raft.read-no-entry", kBudget, "2H", "dissertation, 6.4",
    "The log grows by fewer than {0} entries during {1} reads.", {10, 20}, {},
    "StartRead(): its condition for appending an entry."};

inline constexpr Conduct kServiceCompacts{"raft.service-compacts", kBudget, "", "Raft paper, 7",
    "Raft's saved state is at most {0} times as large as the limit that the service was given. "
    "It may be larger for {1}.", {8, absl::Seconds(1)}, {},
    "The service's step that applies an entry: it must call Snapshot() when state_size() nears the "
    "limit. Then Raft's Snapshot(), which must save a shorter log."};
inline constexpr Rule kServiceSnapshots{"raft.service-compacts.never", kBudget, "", "Raft paper, 7",
    "A service with a limit makes snapshots. Without them, no test of snapshots can pass.", {}, {},
    "The service's step that applies an entry: it must call Snapshot() when state_size() nears the "
    "limit."};
// clang-format on

}  // namespace tests::raft_rules

#endif  // RAFTLAB_TESTS_ORACLES_RULES_H_
