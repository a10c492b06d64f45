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
    "Messages keep the names and types of the provided fields. Log indices and entry terms start "
    "at 1.", {}, {},
    "Check that the message structs keep their provided fields, and that nextIndex never drops "
    "below 1."};
inline constexpr Conduct kNoOwnHeartbeat{"raft.no-own-heartbeat", kContract, "2A", "this lab",
    "A custom RPC must not replace AppendEntries. While a leader is sending RPCs, it sends an "
    "AppendEntries at least every {0}.", {absl::Seconds(1)}, {},
    "Check that the leader's heartbeat loop sends AppendEntries."};
inline constexpr Rule kElection{"raft.election", kLiveness, "2A", "Raft paper, 5.2",
    "If a majority of the servers is up and connected, it elects a leader within {0}.",
    {absl::Seconds(5)}, {},
    "Check that the election timer starts an election, and that a majority of votes makes the "
    "candidate a leader."};
inline constexpr Conduct kElectsAlone{"raft.election.alone", kLiveness, "2A", "Raft paper, 5.2",
    "A single-server cluster elects its only server. Only later stages report this rule, and they then test with more servers where possible.",
    {}, {},
    "Check for a majority as soon as Raft starts an election: the candidate's own vote may be "
    "enough."};
inline constexpr Rule kHardElection{"raft.hard-election", kLiveness, "2A", "Raft paper, 5.2",
    "After a split vote, a crash or a partial partition, a connected majority elects a leader "
    "within {0}, even if a deposed leader keeps sending heartbeats.", {absl::Seconds(10)}, {},
    "Check that each election timeout is a new random value, and that requests from an older term "
    "do not reset the timer."};
inline constexpr Rule kOneLeader{"raft.one-leader", kSafety, "2A", "Raft paper, Figure 3",
    "A term has at most one leader.", {}, {},
    "Check that a candidate counts only votes for its currentTerm, and that the RequestVote "
    "handler checks and sets votedFor."};
inline constexpr Rule kMajorityVote{"raft.majority-vote", kSafety, "2A", "Raft paper, 5.2",
    "To lead a term, a server needs votes in that term from a majority of all servers. Each voter "
    "counts once.", {}, {},
    "Check that each election resets the vote count, and that a candidate needs granted votes for "
    "its currentTerm from more than half of all servers."};
inline constexpr MainTask kHoldsElections{
    "raft.majority-vote.never", kSafety, "2A", "Raft paper, 5.2",
    "Elections are implemented: no server becomes leader before any RequestVote has been sent.",
    {}, {},
    "Check that a candidate sends RequestVote, and that GetState() reports a leader only after a "
    "majority has voted for it."};
inline constexpr Conduct kLeadOwnTerm{"raft.lead-own-term", kSafety, "2A", "Raft paper, 5.1",
    "A server acts as leader only in a term in which it was a candidate. The first election is "
    "for term 1.", {}, {},
    "Check that a newer term makes a leader a follower, and that its heartbeat loop reads the "
    "role and currentTerm under one lock."};
inline constexpr Conduct kOneVote{"raft.one-vote", kSafety, "2A", "Raft paper, 5.2",
    "A server votes for at most one candidate in a term.", {}, {},
    "Check that each vote sets votedFor, including a candidate's own, and that only a newer term "
    "clears it."};
inline constexpr Conduct kVoteAfterElection{"raft.one-vote.late", kSafety, "2A", "Raft paper, 5.2",
    "A server does not vote again in a term, even if the candidate that it voted for has lost.",
    {}, {},
    "Check that only a newer term clears votedFor, and that the RequestVote handler tests it."};
inline constexpr Conduct kNewestTerm{"raft.newest-term", kSafety, "2A", "Raft paper, Figure 2",
    "A server adopts a newer term from a request or reply within {0}, and replies with that term. "
    "Its term never decreases. It may ignore vote requests for {1} after hearing from a leader.",
    {absl::Milliseconds(250), absl::Seconds(5)}, {},
    "Check that every request and reply with a newer term sets currentTerm and makes the server "
    "a follower."};
inline constexpr Conduct kOldTerm{"raft.old-term", kSafety, "2A", "Raft paper, 5.1",
    "A server rejects every request from an older term.", {}, {},
    "Check that the handler rejects a request immediately if its term is less than currentTerm."};
inline constexpr Rule kSameTerm{"raft.same-term", kLiveness, "2A", "Raft paper, 5.1",
    "All connected servers are in the leader's term within {0} of the test finding a leader. "
    "They can learn the term from its RequestVote as well as from its heartbeats.",
    {absl::Milliseconds(50)}, {},
    "Check that a new leader sends heartbeats immediately, that the AppendEntries handler adopts "
    "their term, and that GetState() returns currentTerm."};
inline constexpr Rule kLeaderStays{"raft.leader-stays", kLiveness, "2A", "Raft paper, 5.6",
    "A leader remains leader, in the same term, as long as a majority hears from it and nothing "
    "else fails.", {}, {},
    "Check that only a newer term makes a leader step down, that it ignores its election timer, "
    "and that GetState() and Start() return currentTerm."};
inline constexpr MainTask kSendsHeartbeats{
    "raft.leader-stays.never", kLiveness, "2A", "Raft paper, 5.2",
    "Heartbeats are implemented: a leader sends AppendEntries before another election ends its "
    "term.",
    {}, {},
    "Check that a server starts its heartbeat loop when it becomes leader."};
inline constexpr Conduct kTimerReset{"raft.timer-reset", kLiveness, "2A", "Raft paper, Figure 2",
    "Every request from the current leader resets the election timer, even one that is rejected "
    "for a log mismatch. It also makes a candidate in that term a follower.", {}, {},
    "Check that the AppendEntries handler makes the server a follower and resets the election "
    "timer before it looks at the log."};
inline constexpr Conduct kVoteResetsTimer{
    "raft.vote-resets-timer", kLiveness, "2A", "Raft paper, Figure 2",
    "After granting a vote, a server does not start an election for at least {0}.",
    {absl::Milliseconds(100)}, {},
    "Check that the RequestVote handler resets the election timer when it grants a vote."};
inline constexpr Rule kTimerRuns{"raft.timer-runs", kLiveness, "2A", "Raft paper, Figure 2",
    "A server that hears from no current leader starts an election within {0}. Rejected vote "
    "requests, and requests from older terms, do not reset its election timer.",
    {absl::Seconds(5)}, {},
    "Check that neither a rejected vote request nor a request from an older term resets the "
    "election timer, and that candidates also time out."};
inline constexpr Conduct kHeartbeatRate{"raft.heartbeat-rate", kBudget, "2A", "this lab",
    "A leader sends each follower at least {0} heartbeats per second, even during and after RPC "
    "failures. A lower rate causes a warning, and a rate below {1} fails.", {5, 3}, {},
    "Check the heartbeat interval, and that a failed RPC does not delay later heartbeats."};
inline constexpr Conduct kRpcBudget{"raft.rpc-budget", kBudget, "2A", "this lab",
    "In a whole run, N servers send at most {0} x N x (N - 1) RPCs per second, plus {1} x N per "
    "command, plus a fixed allowance of {2}.", {60, 20, 1'000}, {},
    "Check that the heartbeat loop sleeps, and that not every reply triggers another request."};

inline constexpr Rule kAgreement{"raft.agreement", kLiveness, "2B", "Raft paper, 5.3",
    "The servers in a connected majority apply a command within {0}, or within {1} if there is no "
    "new election. On an unreliable network, time without a leader extends the first limit to at "
    "most {2}.", {absl::Seconds(10), absl::Seconds(2), absl::Seconds(30)}, {},
    "Follow the entry from Start() through the follower's log, matchIndex and commitIndex to "
    "lastApplied, and check where it stops."};
inline constexpr Conduct kCommitsAlone{"raft.agreement.alone", kLiveness, "2B", "Raft paper, 5.3",
    "A single-server cluster commits its commands. Only later stages report this rule, and they then test with more servers where possible.", {}, {},
    "Check that Raft's Start() tries to advance commitIndex: a single server gets no replies."};
inline constexpr MainTask kSendsEntries{"raft.agreement.never", kLiveness, "2B", "Raft paper, 5.3",
    "Log replication is implemented: a leader sends its log entries to its followers.", {}, {},
    "Check that Start() appends to the log, and that AppendEntries carries the entries starting "
    "at nextIndex."};
inline constexpr Rule kCatchUp{"raft.catch-up", kLiveness, "2B", "Raft paper, 5.3",
    "A connected server applies a committed entry within {0}.", {absl::Seconds(30)}, {},
    "Check the leader's nextIndex for the follower that is behind, and that the follower's "
    "commitIndex follows leaderCommit."};
inline constexpr Rule kNextIndex{"raft.next-index", kLiveness, "2B", "Raft paper, 5.3",
    "A leader decreases nextIndex after a rejection. It sends the same rejected request fewer "
    "than {0} times.", {20'000}, {},
    "Check that a rejected AppendEntries decreases nextIndex, and that the follower accepts a "
    "matching prevLogIndex."};
inline constexpr Rule kStartAppends{"raft.start-appends", kContract, "2B", "Raft paper, Figure 2",
    "Start() on a leader accepts every command, even if it equals an earlier one or the leader is "
    "disconnected. Consecutive commands get consecutive indices.", {}, {},
    "Check that Start() on a leader always appends exactly one entry, and returns its index."};
inline constexpr Rule kStartIndex{"raft.start-index", kSafety, "2B", "Raft paper, Figure 2",
    "Start() returns an index after all committed entries, and the command keeps that index for "
    "the rest of the leader's term. No other entry is applied with the same index and term.",
    {}, {},
    "Check that Start() returns the index of its new entry, and that the ApplyMsg has that "
    "entry's index, kind and command."};
inline constexpr Rule kApplyOrder{"raft.apply-order", kContract, "2B", "Raft paper, Figure 2",
    "A server applies entries in log order, each exactly once.", {}, {},
    "Check that a single fiber applies entries, that it advances lastApplied by one, and that "
    "ApplyMsg::index is lastApplied."};
inline constexpr Conduct kApplyTerm{"raft.apply-term", kContract, "2B", "raft/apply.h",
    "The ApplyMsg for an entry or snapshot carries the term of the log entry at its index.", {}, {},
    "Check that ApplyMsg::term is the term of the entry, not currentTerm."};
inline constexpr Rule kSameEntry{"raft.same-entry", kSafety, "2B", "Raft paper, Figure 3",
    "All servers apply the same entry at any given index.", {}, {},
    "Check that the AppendEntries handler tests prevLogTerm, replaces conflicting entries, and "
    "keeps commitIndex within the request's entries."};
inline constexpr Rule kGivenCommands{"raft.given-commands", kSafety, "2B", "Raft paper, Figure 2",
    "Every applied command was passed to Start(), byte for byte, and appears in the log at most "
    "once per such call. Entries that Raft adds itself are applied as kNoop.", {}, {},
    "Check the kind and data of the ApplyMsg, and that Start() and the AppendEntries handler "
    "append each entry only once."};
inline constexpr Rule kAnyCommand{"raft.any-command", kContract, "2B", "this lab",
    "Raft handles any command of 1 to {0} arbitrary bytes.",
    {200'000}, {},
    "Check that no code treats a command as a C string, or limits its size."};
inline constexpr Rule kCommitMajority{"raft.commit-majority", kSafety, "2B", "Raft paper, 5.3",
    "An entry is committed only when a majority has acknowledged it. A successful reply counts "
    "only for the entries and the term of its request.", {}, {},
    "Check that commitIndex needs a majority of matchIndex. Reset matchIndex on a new leader, and "
    "set it to prevLogIndex + the number of entries sent when a request from this term succeeds."};
inline constexpr Rule kCommitOwnTerm{
    "raft.commit-own-term", kSafety, "2B", "Raft paper, 5.4.2, Figure 8",
    "A leader counts replicas only for entries from its own term. Committing such an entry also "
    "commits all earlier ones.", {}, {},
    "Check that the leader advances commitIndex to N only if log[N].term is currentTerm."};
inline constexpr Conduct kFollowerCommit{"raft.follower-commit", kSafety, "2B", "Raft paper, Figure 2",
    "A follower commits no further than leaderCommit, and no further than the last entry that a "
    "request has shown to match the leader's log.", {}, {},
    "Check that the AppendEntries handler sets commitIndex to min(leaderCommit, prevLogIndex + "
    "the number of entries), and that lastApplied stops there."};
inline constexpr Conduct kPreviousEntry{"raft.previous-entry", kSafety, "2B", "Raft paper, Figure 2",
    "A follower rejects an AppendEntries unless its log has an entry at prevLogIndex whose term "
    "is prevLogTerm.", {}, {},
    "Check that the AppendEntries handler rejects the request unless the log has prevLogTerm at "
    "prevLogIndex."};
inline constexpr Rule kLogMatching{"raft.log-matching", kSafety, "2B", "Raft paper, Figure 3",
    "If two logs have an entry with the same index and term, they are identical up to that entry. "
    "Terms in a log never decrease, and never exceed the server's term.", {}, {},
    "Check that the leader sends the entries right after prevLogIndex, and that the "
    "AppendEntries handler tests prevLogTerm and truncates the log at a conflict."};
inline constexpr Rule kAppendOnly{"raft.append-only", kSafety, "2B", "Raft paper, Figure 3",
    "A leader never overwrites or deletes entries in its log.", {}, {},
    "Check that prevLogTerm and the entries of an AppendEntries match its prevLogIndex, and that "
    "a leader never truncates its log."};
inline constexpr Rule kLeaderCompleteness{
    "raft.leader-completeness", kSafety, "2B", "Raft paper, Figure 3",
    "A committed entry is in the logs of all later leaders.", {}, {},
    "Check lastLogIndex and lastLogTerm in RequestVote, how the voter compares them with its "
    "log, and that only a conflict truncates a log."};
inline constexpr Conduct kUpToDate{"raft.up-to-date", kSafety, "2B", "Raft paper, 5.4.1",
    "A server votes only for a candidate whose log is at least as up-to-date as its own.",
    {}, {},
    "Check that every vote in the RequestVote handler depends on the logs: compare lastLogTerm "
    "first, and lastLogIndex only if the terms are equal."};
inline constexpr Rule kKeepEntries{"raft.keep-entries", kSafety, "2B", "Raft paper, Figure 2",
    "A server deletes an entry only if that entry, or an earlier one, conflicts with the leader's "
    "log.", {}, {},
    "Check that the AppendEntries handler truncates the log only at an entry whose term "
    "conflicts: a late request must remove nothing."};
inline constexpr Rule kConflict{"raft.conflict", kSafety, "2B", "Raft paper, Figure 2",
    "A follower deletes a conflicting entry, and all entries after it.", {}, {},
    "Check that the AppendEntries handler truncates the log at the first entry whose term "
    "conflicts."};
inline constexpr Conduct kNewTermTimer{"raft.new-term-timer", kLiveness, "2B", "Raft paper, Figure 2",
    "A server that hears from no leader starts an election within {0}, even while it keeps "
    "rejecting vote requests with higher and higher terms.",
    {absl::Seconds(3)}, {},
    "Check that neither rejecting a RequestVote nor adopting its term resets the election timer."};
inline constexpr Conduct kApplySoon{"raft.apply-soon", kBudget, "2B", "this lab",
    "On average, a server applies an entry within {0} of learning that it is committed.",
    {absl::Milliseconds(30)}, {},
    "Check that each change of commitIndex wakes the applier, on leaders and on followers."};
inline constexpr Conduct kApplyEach{"raft.apply-each", kBudget, "2B", "this lab",
    "A server applies every entry within {0} of learning that it is committed.",
    {absl::Milliseconds(80)}, {},
    "Check that each change of commitIndex wakes the applier, and that it waits only once "
    "lastApplied has reached commitIndex."};
inline constexpr Conduct kFastBackup{"raft.fast-backup", kBudget, "2B", "Raft paper, 5.3",
    "A leader needs at most {0} rejections to back up over {1} entries that a follower lacks or "
    "must replace.", {25, 100}, {},
    "Check that the reply to a rejected AppendEntries says where the conflict begins, and that "
    "nextIndex jumps there."};
inline constexpr Conduct kBytes{"raft.bytes", kBudget, "2B", "this lab",
    "Three servers send at most {0} bytes in total for {1} commands of {2} bytes each.",
    {200'000, 10, 5'000}, {},
    "Check that a successful AppendEntries advances nextIndex, and that the leader sends only the "
    "entries starting at nextIndex."};
inline constexpr Conduct kBytesAfterElection{"raft.bytes-after-election", kBudget, "2B", "this lab",
    "Two servers with identical logs send at most {0} bytes to elect a leader and commit a short "
    "command.", {50'000}, {},
    "Check that a new leader sets each nextIndex to its last index + 1, and sends no entries "
    "before that index."};
inline constexpr MainTask kUsesNextIndex{
    "raft.bytes-after-election.whole-log", kBudget, "2B", "Raft paper, 5.3",
    "Leaders use nextIndex instead of always sending the whole log. Graded tests report this only if they resend the log both for new commands and after an election.", {}, {},
    "Check that prevLogIndex is the follower's nextIndex - 1, and that the entries begin at "
    "nextIndex."};
inline constexpr Conduct kElectionRpcs{"raft.election-rpcs", kBudget, "2B", "this lab",
    "Three servers send at most {0} RPCs in total before the test finds their first leader.",
    {30}, {},
    "Check that starting an election resets the election timer, and that the heartbeat loop "
    "sleeps."};
inline constexpr Conduct kCommandRpcs{"raft.command-rpcs", kBudget, "2B", "this lab",
    "Three servers send at most {0} RPCs in total for {1} back-to-back commands.",
    {100, 12}, {},
    "Check that Start(), the heartbeat loop and the reply handler do not all send the same "
    "AppendEntries."};
inline constexpr Conduct kIdleRpcs{"raft.idle-rpcs", kBudget, "2B", "this lab",
    "An idle cluster of N servers sends at most {0} x N RPCs per second in total. The leader may "
    "send all of them.", {20}, {},
    "Check the heartbeat interval, and that not every reply triggers another request."};

inline constexpr Conduct kSaveTerm{"raft.save-term", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves a new term before it sends any message in that term. It restarts as a "
    "follower in the saved term.", {}, Rule::kAboutSaves,
    "Check that each change of currentTerm is saved, both when stepping down and when starting "
    "an election, and that the constructor restores it."};
inline constexpr Conduct kSaveVote{"raft.save-vote", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves its vote before it replies, and remembers the vote after a restart.",
    {}, Rule::kAboutSaves,
    "Check that each change of votedFor is saved before any message is sent, and that the "
    "constructor restores it."};
inline constexpr Conduct kSaveEntries{"raft.save-entries", kSafety, "2C", "Raft paper, Figure 2",
    "A follower saves entries before it acknowledges them. A leader saves an entry before it "
    "counts itself towards that entry's majority.", {}, Rule::kAboutSaves,
    "Check that Start() and the AppendEntries handler store each new entry in the log, and save "
    "the log before they return."};
inline constexpr MainTask kSavesState{"raft.save-entries.never", kSafety, "2C", "Raft paper, Figure 2",
    "Persistence is implemented: between Start() and the command's commit, some server calls "
    "Save().", {},
    Rule::kAboutSaves,
    "Check that each change of currentTerm, votedFor or the log is saved, and that the "
    "constructor restores them."};

inline constexpr Rule kSnapshotOrder{"raft.snapshot-order", kContract, "2D", "Raft paper, 7",
    "A service never receives a snapshot that ends before its last applied index.", {}, {},
    "Check that the InstallSnapshot handler ignores an old snapshot, and that the applier "
    "delivers only a snapshot beyond lastApplied."};
inline constexpr Conduct kSnapshotRepeat{"raft.snapshot-order.repeat", kContract, "2D",
    "Raft paper, 7",
    "A service never receives a snapshot that ends exactly at its last applied index.", {}, {},
    "Check that lastApplied moves to the snapshot's index, both when the applier delivers a "
    "snapshot and at startup."};
inline constexpr Rule kSnapshotContent{"raft.snapshot-content", kSafety, "2D", "Raft paper, 7",
    "A snapshot contains exactly the bytes that a service produced at its index, and covers only "
    "applied entries.", {}, {},
    "Check that a snapshot's bytes stay with their index in Snapshot(), InstallSnapshot and the "
    "ApplyMsg, and that no other save drops them."};
inline constexpr Rule kInstallDiscards{
    "raft.install-discards", kSafety, "2D", "Raft paper, Figure 13",
    "A follower discards its whole log if the log conflicts with a snapshot that it installs.",
    {}, {},
    "Check that the InstallSnapshot handler discards the log unless it has lastIncludedTerm at "
    "lastIncludedIndex."};
inline constexpr Rule kInstallKeeps{"raft.install-keeps", kSafety, "2D", "Raft paper, Figure 13",
    "If a snapshot matches a follower's log, the follower keeps the entries after it. A stale "
    "request never removes applied entries.", {}, {},
    "Check that the InstallSnapshot handler ignores an old snapshot, and keeps the later entries "
    "if the log has lastIncludedTerm at lastIncludedIndex."};
inline constexpr Rule kInstallApplies{
    "raft.install-applies", kLiveness, "2D", "Raft paper, Figure 13",
    "The service receives an installed snapshot within {0}, even if no entry follows it.",
    {absl::Seconds(2)}, {},
    "Check that the InstallSnapshot handler advances commitIndex and wakes the applier."};
inline constexpr Conduct kInstallResetsTimer{
    "raft.install-resets-timer", kLiveness, "2D", "Raft paper, Figure 13",
    "After each InstallSnapshot from its leader, a follower does not start an election for at "
    "least {0}.",
    {absl::Milliseconds(120)}, {},
    "Check that the InstallSnapshot handler resets the election timer before it looks at the "
    "snapshot."};
inline constexpr Conduct kLogSize{"raft.log-size", kBudget, "2D", "this lab",
    "The saved state stays below {0} bytes if the service takes a snapshot every {1} entries. It "
    "may exceed this size for up to {2}.", {2'000, 10, absl::Seconds(1)}, {},
    "Check that Snapshot() removes the covered entries from the log, and saves the shorter log."};
inline constexpr Rule kSavesSnapshots{"raft.log-size.no-snapshot", kBudget, "2D", "this lab",
    "A server saves its service's snapshots and shortens its saved log. No snapshot test can pass "
    "without this.",
    {}, {},
    "Check that Snapshot() saves the snapshot together with the shorter log."};
inline constexpr MainTask kCompacts{"raft.log-size.never", kBudget, "2D", "Raft paper, 7",
    "Log compaction is implemented, and happens repeatedly: saved state that has exceeded its "
    "size limit does not keep growing.", {}, {},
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
    "A server frees compacted entries: its memory grows by at most {0} percent of the size of the "
    "commands that snapshots have replaced.", {75}, {},
    "Check that entries covered by a snapshot do not remain in the log, in the applier's queue or "
    "in RPC arguments."};

inline constexpr Conduct kPreVoteFirst{"raft.pre-vote-first", kSafety, "2E", "dissertation, 9.6",
    "A server starts a new term only after a majority has granted its PreVote for that term. A "
    "pre-vote expires when the server changes term or hears from a leader.", {}, {},
    "Check that the election timer starts a PreVote round first, and that each round counts only "
    "its own replies. Then check that the AppendEntries handler records hearing from a leader."};
inline constexpr MainTask kAsksForPreVotes{
    "raft.pre-vote-first.never", kSafety, "2E", "dissertation, 9.6",
    "PreVote is implemented: a candidate obtains another server's pre-vote before it starts a new "
    "term.", {}, {},
    "Check that the election timer starts a PreVote round, not an election."};
inline constexpr Conduct kPreVotesAlone{
    "raft.election.alone-with-pre-vote", kLiveness, "2E", "dissertation, 9.6",
    "A single-server cluster still works with PreVote and CheckQuorum. Only later stages report this rule, and they then test with more servers where possible.", {}, {},
    "Check that a single server counts as a majority, both when a PreVote round starts and in the "
    "leader's quorum check."};
inline constexpr Conduct kPreVoteKeepsTerm{
    "raft.pre-vote-keeps-term", kSafety, "2E", "dissertation, 9.6",
    "A PreVote does not change the receiver's term.", {}, {},
    "Check that the PreVote handler leaves currentTerm unchanged."};
inline constexpr Conduct kPreVoteTimer{"raft.pre-vote-timer", kLiveness, "2E", "dissertation, 9.6",
    "Receiving a PreVote does not reset the election timer. A server that hears from no leader "
    "sends its own PreVote within {0}.", {absl::Seconds(6)}, {},
    "Check that the PreVote handler does not reset the election timer."};
inline constexpr Conduct kLoyalty{"raft.loyalty", kSafety, "2E", "Raft paper, 6",
    "A server that has heard from its leader in the last {0} rejects a PreVote, and ignores a "
    "RequestVote, including its term.", {absl::Milliseconds(50)}, {},
    "Check that the PreVote and RequestVote handlers test for a current leader, and that the "
    "AppendEntries handler records when it heard from one."};
inline constexpr Rule kSteadyLeader{"raft.steady-leader", kLiveness, "2E", "dissertation, 4.2.3",
    "No server deposes a leader while a majority hears from it. The servers that can reach this "
    "leader apply each command within {0}.", {absl::Seconds(2)}, {},
    "Check that the RequestVote and PreVote handlers test for a current leader, even on the "
    "leader itself. Then check how the leader decides that a majority still replies."};
inline constexpr Rule kStepDown{"raft.step-down", kLiveness, "2E", "dissertation, 6.2",
    "A leader steps down within {0} if it stops receiving replies from a majority.",
    {absl::Seconds(5)}, {},
    "Check that the leader periodically tests whether a majority still replies. Then check where "
    "it records a reply: a failed RPC does not count."};
inline constexpr Rule kNoLonelyTerm{"raft.no-lonely-term", kLiveness, "2E", "dissertation, 9.6",
    "A server that cannot reach a majority does not start a new term.", {}, {},
    "Check that the election timer starts a PreVote round first. Then check how PreVote replies "
    "are counted."};
inline constexpr Rule kLostCandidate{"raft.lost-candidate", kLiveness, "2E", "Raft paper, Figure 2",
    "If one connected server is in a newer term, all servers reach the same term within {0}.",
    {absl::Seconds(10)}, {},
    "Check that the AppendEntries handler rejects an older term and replies with its own, and "
    "that this reply makes the leader step down."};
inline constexpr Conduct kVoteNow{"raft.vote-now", kSafety, "2E", "dissertation, 3.10, 4.2.3",
    "A candidate sends RequestVoteNow only after receiving a TimeoutNow, and sends no RequestVote "
    "in that election.", {}, {},
    "Check which RPC each kind of election sends, especially the one that the TimeoutNow handler "
    "starts. Then check that a TimeoutNow from an older term is ignored."};
inline constexpr Rule kTransfer{"raft.transfer", kLiveness, "2E", "dissertation, 3.10",
    "A leader transfers leadership to a connected successor within {0}, with a single election.",
    {absl::Seconds(2)}, {},
    "Check each step of a transfer: the leader sends TimeoutNow, and the successor starts an "
    "election and becomes leader."};
inline constexpr Conduct kTransferLogFirst{
    "raft.transfer-log-first", kSafety, "2E", "dissertation, 3.10",
    "A leader sends TimeoutNow only after its successor has received the leader's whole log.",
    {}, {},
    "Check the leader's condition for sending TimeoutNow."};
inline constexpr Rule kTransferNoCommand{
    "raft.transfer-no-command", kContract, "2E", "dissertation, 3.10",
    "A leader accepts no commands during a leadership transfer.", {}, {},
    "Check that Start() tests for a transfer in progress, and that the transfer does not time out "
    "too early."};
inline constexpr Rule kTransferToLaggard{
    "raft.transfer-to-laggard", kLiveness, "2E", "dissertation, 3.10",
    "A successor that is {1} entries behind becomes leader within {0}, if the transfer is "
    "requested once per second.",
    {absl::Seconds(15), 300}, {},
    "Check that the leader tests whether to send TimeoutNow after each successful reply from the "
    "successor."};
inline constexpr Rule kOnlyLeaderTransfers{
    "raft.only-leader-transfers", kContract, "2E", "raft/raft.h",
    "TransferLeadership() returns false on a server that is not the leader.", {}, {},
    "Check that TransferLeadership() tests the role."};
inline constexpr Rule kTransferEnds{"raft.transfer-ends", kLiveness, "2E", "dissertation, 3.10",
    "If the successor in a transfer is down, the leader accepts commands again within {0}.",
    {absl::Seconds(5)}, {},
    "Check that a transfer times out, and that Start() then accepts commands again."};

inline constexpr Rule kOneVoter{"raft.one-voter", kSafety, "2F", "dissertation, 4.1",
    "A membership change adds or removes one voter at a time, and never removes the last voter.",
    {}, {},
    "Check the new members that ChangeMembers() or ReplaceVoters() puts into the entry. Then "
    "check how it finds the latest members in the log and the snapshot."};
inline constexpr Conduct kOneChange{"raft.one-change", kSafety, "2F", "dissertation, 4.1",
    "A leader starts a membership change only after the previous one is committed.", {}, {},
    "Check that ChangeMembers() and ReplaceVoters() require the previous change to be committed."};
inline constexpr Conduct kOwnTermFirst{"raft.own-term-first", kSafety, "2F", "this lab",
    "A leader commits an entry from its own term before it adds or removes a voter.", {}, {},
    "Check that ChangeMembers() and ReplaceVoters() require a committed entry from the leader's "
    "term."};
inline constexpr Rule kVotersCommit{"raft.voters-commit", kSafety, "2F", "dissertation, 4.1, 4.2.2",
    "Committing an entry requires a majority of the voters in the latest configuration in the "
    "leader's log. The leader counts only if it is a voter.", {}, {},
    "Check how you count a majority of the voters, and how you find the latest members in the log "
    "and the snapshot. Then check the new members that a change puts into its entry."};
inline constexpr Rule kSnapshotMembers{"raft.snapshot-members", kSafety, "2F", "Raft paper, 7",
    "A snapshot begins with the cluster's members as of its last index.", {}, {},
    "Check which members Snapshot() puts before the service's bytes, and how it finds the members "
    "at an index."};
inline constexpr Rule kChangeEnds{"raft.change-ends", kLiveness, "2F", "dissertation, 4.1",
    "A membership change is committed within {0}, if it is requested repeatedly. Its entry is "
    "applied as a kNoop that carries the members.", {absl::Seconds(20)}, {},
    "Check when a leader starts a change, and which servers it sends entries to."};
inline constexpr MainTask kBeginsChanges{
    "raft.change-ends.never", kLiveness, "2F", "dissertation, 4.1",
    "Membership changes are implemented: ChangeMembers() does not reject every change.", {}, {},
    "Check when ChangeMembers() accepts a change, and which entry it appends."};
inline constexpr Rule kSenselessChange{"raft.senseless-change", kContract, "2F", "raft/raft.h",
    "ChangeMembers() returns index 0 if it is asked to add an existing member, to promote a "
    "server that is not a learner, or to remove a server that is not a member.", {}, {},
    "Check that ChangeMembers() tests the server's current role when it builds the new members."};
inline constexpr Rule kOnlyTheChange{"raft.only-the-change", kContract, "2F", "this lab",
    "A membership change does only what was requested: a removed voter does not become a learner, "
    "and all other learners remain.", {}, {},
    "Check how the new members are built in ChangeMembers() or ReplaceVoters(), and at the end of "
    "a joint phase. Then check that they are based on the latest members."};
inline constexpr Rule kSuccessorVotes{"raft.successor-votes", kContract, "2F", "this lab",
    "TransferLeadership() returns false if the successor is not a voter.", {}, {},
    "Check that TransferLeadership() requires the successor to be a voter."};
inline constexpr Rule kLearnerFirst{"raft.learner-first", kLiveness, "2F", "dissertation, 4.2.1",
    "A learner becomes a voter only if it has all committed entries, and has replied to the "
    "leader in the last {0}.",
    {absl::Seconds(5)}, {},
    "Check that the leader makes a learner a voter only after it has caught up."};
inline constexpr Rule kRemovedLeader{"raft.removed-leader", kLiveness, "2F", "dissertation, 4.2.2",
    "A leader steps down when its own removal is committed, and a remaining voter becomes leader "
    "within {0}.",
    {absl::Seconds(10)}, {},
    "Check that each time the commit index advances, the leader steps down if its own removal is "
    "committed."};

inline constexpr Rule kJointPhase{"raft.joint-phase", kSafety, "2G", "Raft paper, 6",
    "A joint phase includes the old and the new voters, and needs a majority of each set. Only "
    "after its entry is committed does it end, leaving just the new voters.", {}, {},
    "Check how you count a majority in a joint phase, when the phase ends, and with which "
    "members. Then check the joint members that ReplaceVoters() builds."};
inline constexpr Rule kSenselessVoters{"raft.senseless-voters", kContract, "2G", "raft/raft.h",
    "ReplaceVoters() returns index 0 if the new set of voters is empty or includes a server that "
    "is not a member.", {}, {},
    "Check that ReplaceVoters() validates the new voters when it builds the joint members."};
inline constexpr Rule kJointPhaseEnds{"raft.joint-phase-ends", kLiveness, "2G", "dissertation, 4.3",
    "Whichever server is leader ends a joint phase within {0}, without being asked.",
    {absl::Seconds(10)}, {},
    "Check that the code that ends a joint phase runs whenever the commit index advances, and on "
    "a new leader."};
inline constexpr MainTask kBeginsJointPhases{
    "raft.change-ends.no-joint-phase", kLiveness, "2G", "Raft paper, 6",
    "Joint consensus is implemented: ReplaceVoters() does not reject every set of voters.", {}, {},
    "Check when ReplaceVoters() accepts a change, and which joint members it appends."};

inline constexpr Rule kReadId{"raft.read-id", kContract, "2H", "raft/apply.h",
    "The ApplyMsg that answers a read carries the id that was passed to StartRead() on that "
    "server.", {}, {},
    "Check that the ApplyMsg that answers a read gets its id from StartRead()."};
inline constexpr Rule kReadFresh{"raft.read-fresh", kSafety, "2H", "dissertation, 6.4",
    "A read's index is at least that of every entry that was applied before the read began.",
    {}, {},
    "Check which index a read chooses, and what it waits for. Then check the index in the "
    "ApplyMsg that answers StartRead()."};
inline constexpr Rule kReadConfirmed{"raft.read-confirmed", kSafety, "2H", "dissertation, 6.4",
    "A leader answers a read only after a majority of the voters has replied to requests sent "
    "after the read began.", {}, {},
    "Check how the leader decides that a majority has confirmed it since the read began, and "
    "which time it records for each reply."};
inline constexpr Rule kReadEnds{"raft.read-ends", kLiveness, "2H", "dissertation, 6.4",
    "With a connected majority, a read completes within {0}, even if there are no writes. A "
    "leader answers every read unless its term ends.",
    {absl::Seconds(10)}, {},
    "Check what a read waits for, and that a new leader appends an entry in its own term."};
inline constexpr Conduct kReadSpeed{"raft.read-speed", kBudget, "2H", "this lab",
    "A read takes at most {0} on average.", {absl::Milliseconds(50)}, {},
    "Check that a read starts a round of heartbeats immediately, and that each reply to "
    "AppendEntries wakes the waiting read."};
inline constexpr MainTask kReadNoEntry{"raft.read-no-entry", kBudget, "2H", "dissertation, 6.4",
    "Reads bypass the log: it grows by fewer than {0} entries during {1} reads.", {10, 20}, {},
    "Check when StartRead() appends an entry."};

inline constexpr Conduct kServiceCompacts{"raft.service-compacts", kBudget, "", "Raft paper, 7",
    "Raft's saved state is at most {0} times the size limit that the service was given. It may "
    "exceed this bound for up to {1}.", {8, absl::Seconds(1)}, {},
    "Check that after applying an entry, the service calls Snapshot() if state_size() is near the "
    "limit. Then check that Raft's Snapshot() saves a shorter log."};
inline constexpr Rule kServiceSnapshots{"raft.service-compacts.never", kBudget, "", "Raft paper, 7",
    "A service that was given a size limit takes snapshots. No snapshot test can pass without "
    "this.", {}, {},
    "Check that after applying an entry, the service calls Snapshot() if state_size() is near the "
    "limit."};
// clang-format on

}  // namespace tests::raft_rules

#endif  // RAFTLAB_TESTS_ORACLES_RULES_H_
