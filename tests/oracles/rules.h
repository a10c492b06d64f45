// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 2. They also hold for the Raft below a service. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_ORACLES_RULES_H_
#define RAFTLAB_TESTS_ORACLES_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"

namespace tests::raft_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{
    "raft.message-fields", kContract, "2A", "Raft paper, Figures 2 and 13",
    "Messages keep the names and types of the provided fields. Log indices and entry terms start "
    "at 1."};
inline constexpr Conduct kNoOwnHeartbeat{"raft.no-own-heartbeat", kContract, "2A", "this lab",
    "A custom RPC must not replace AppendEntries. While a leader is sending RPCs, it sends an "
    "AppendEntries at least every {0}.", {absl::Seconds(1)}};
inline constinit Rule kElection{"raft.election", kLiveness, "2A", "Raft paper, 5.2",
    "If a majority of the servers is up and connected, it elects a leader within {0}.",
    {absl::Seconds(5)}};
inline constexpr Conduct kElectsAlone{"raft.election.alone", kLiveness, "2A", "Raft paper, 5.2",
    "A single-server cluster elects its only server. Only later stages report this rule, and "
    "they then test with more servers where possible."};
inline constinit Rule kHardElection{"raft.hard-election", kLiveness, "2A", "Raft paper, 5.2",
    "After a split vote, a crash or a partial partition, a connected majority elects a leader "
    "within {0}, even if a deposed leader keeps sending heartbeats.", {absl::Seconds(10)}};
inline constexpr Rule kOneLeader{"raft.one-leader", kSafety, "2A", "Raft paper, Figure 3",
    "A term has at most one leader."};
inline constexpr Rule kMajorityVote{"raft.majority-vote", kSafety, "2A", "Raft paper, 5.2",
    "To lead a term, a server needs votes in that term from a majority of all servers. Each voter "
    "counts once."};
inline constexpr MainTask kHoldsElections{
    "raft.majority-vote.never", kSafety, "2A", "Raft paper, 5.2",
    "A server asks the others for their votes, and becomes leader only with a majority of all servers."};
inline constexpr Conduct kLeadOwnTerm{"raft.lead-own-term", kSafety, "2A", "Raft paper, 5.1",
    "A server acts as leader only in a term in which it was a candidate. The first election is "
    "for term 1."};
inline constexpr Conduct kOneVote{"raft.one-vote", kSafety, "2A", "Raft paper, 5.2",
    "A server votes for at most one candidate in a term."};
inline constexpr Conduct kVoteAfterElection{"raft.one-vote.late", kSafety, "2A", "Raft paper, 5.2",
    "A server does not vote again in a term, even if the candidate that it voted for has lost."};
inline constexpr Conduct kNewestTerm{"raft.newest-term", kSafety, "2A", "Raft paper, Figure 2",
    "A server adopts a newer term from a request or reply within {0}, and replies with that term. "
    "Its term never decreases. It may ignore vote requests for {1} after hearing from a leader.",
    {absl::Milliseconds(250), absl::Seconds(5)}};
inline constexpr Conduct kOldTerm{"raft.old-term", kSafety, "2A", "Raft paper, 5.1",
    "A server rejects every request from an older term."};
inline constexpr Rule kSameTerm{"raft.same-term", kLiveness, "2A", "Raft paper, 5.1",
    "All connected servers are in the leader's term within {0} of the test finding a leader. "
    "They can learn the term from its RequestVote as well as from its heartbeats.",
    {absl::Milliseconds(50)}};
inline constexpr Rule kLeaderStays{"raft.leader-stays", kLiveness, "2A", "Raft paper, 5.6",
    "A leader remains leader, in the same term, as long as a majority hears from it and nothing "
    "else fails."};
inline constexpr MainTask kSendsHeartbeats{
    "raft.leader-stays.never", kLiveness, "2A", "Raft paper, 5.2",
    "Heartbeats are implemented: a leader sends AppendEntries before another election ends its "
    "term."};
inline constexpr Conduct kTimerReset{"raft.timer-reset", kLiveness, "2A", "Raft paper, Figure 2",
    "Every request from the current leader resets the election timer, even one that is rejected "
    "for a log mismatch. It also makes a candidate in that term a follower."};
inline constexpr Conduct kVoteResetsTimer{
    "raft.vote-resets-timer", kLiveness, "2A", "Raft paper, Figure 2",
    "After granting a vote, a server does not start an election for at least {0}.",
    {absl::Milliseconds(100)}};
inline constexpr Rule kTimerRuns{"raft.timer-runs", kLiveness, "2A", "Raft paper, Figure 2",
    "A server that hears from no current leader starts an election within {0}. Rejected vote "
    "requests, and requests from older terms, do not reset its election timer.",
    {absl::Seconds(5)}};
inline constexpr Conduct kHeartbeatRate{"raft.heartbeat-rate", kBudget, "2A", "this lab",
    "A leader sends each follower at least {0} heartbeats per second, even during and after RPC "
    "failures. A lower rate causes a warning, and a rate below {1} fails.", {5, 3}};
inline constinit Conduct kRpcBudget{"raft.rpc-budget", kBudget, "2A", "this lab",
    "In a whole run, N servers send at most {0} x N x (N - 1) RPCs per second, plus {1} x N per "
    "command, plus a fixed allowance of {2}.", {60, 20, 1'000}};

inline constinit Rule kAgreement{"raft.agreement", kLiveness, "2B", "Raft paper, 5.3",
    "The servers in a connected majority apply a command within {0}, or within {1} if there is no "
    "new election. On an unreliable network, time without a leader extends the first limit to at "
    "most {2}.", {absl::Seconds(10), absl::Seconds(2), absl::Seconds(30)}};
inline constexpr Conduct kCommitsAlone{"raft.agreement.alone", kLiveness, "2B", "Raft paper, 5.3",
    "A single-server cluster commits its commands. Only later stages report this rule, and "
    "they then test with more servers where possible."};
inline constexpr MainTask kSendsEntries{"raft.agreement.never", kLiveness, "2B", "Raft paper, 5.3",
    "Log replication is implemented: a leader sends its log entries to its followers."};
inline constinit Rule kCatchUp{"raft.catch-up", kLiveness, "2B", "Raft paper, 5.3",
    "A connected server applies a committed entry within {0}.", {absl::Seconds(30)}};
inline constexpr Rule kNextIndex{"raft.next-index", kLiveness, "2B", "Raft paper, 5.3",
    "A leader decreases nextIndex after a rejection. It sends the same rejected request fewer "
    "than {0} times.", {20'000}};
inline constexpr Rule kStartAppends{"raft.start-appends", kContract, "2B", "Raft paper, Figure 2",
    "Start() on a leader accepts every command, even if it equals an earlier one or the leader is "
    "disconnected. Consecutive commands get consecutive indices."};
inline constexpr Rule kStartIndex{"raft.start-index", kSafety, "2B", "Raft paper, Figure 2",
    "Start() returns an index after all committed entries, and the command keeps that index for "
    "the rest of the leader's term. No other entry is applied with the same index and term."};
inline constexpr Rule kApplyOrder{"raft.apply-order", kContract, "2B", "Raft paper, Figure 2",
    "A server applies entries in log order, each exactly once."};
inline constexpr Conduct kApplyTerm{"raft.apply-term", kContract, "2B", "raft/apply.h",
    "The ApplyMsg for an entry or snapshot carries the term of the log entry at its index."};
inline constexpr Rule kSameEntry{"raft.same-entry", kSafety, "2B", "Raft paper, Figure 3",
    "All servers apply the same entry at any given index."};
inline constexpr Rule kGivenCommands{"raft.given-commands", kSafety, "2B", "Raft paper, Figure 2",
    "Every applied command was passed to Start(), byte for byte, and appears in the log at most "
    "once per such call. Entries that Raft adds itself are applied as kNoop."};
inline constexpr Rule kAnyCommand{"raft.any-command", kContract, "2B", "this lab",
    "Raft handles any command of 1 to {0} arbitrary bytes.",
    {200'000}};
inline constexpr Rule kCommitMajority{"raft.commit-majority", kSafety, "2B", "Raft paper, 5.3",
    "An entry is committed only when a majority has acknowledged it. A successful reply counts "
    "only for the entries and the term of its request."};
inline constexpr Rule kCommitOwnTerm{
    "raft.commit-own-term", kSafety, "2B", "Raft paper, 5.4.2, Figure 8",
    "A leader counts replicas only for entries from its own term. Committing such an entry also "
    "commits all earlier ones."};
inline constexpr Conduct kFollowerCommit{"raft.follower-commit", kSafety, "2B", "Raft paper, Figure 2",
    "A follower commits no further than leaderCommit, and no further than the last entry that a "
    "request has shown to match the leader's log."};
inline constexpr Conduct kPreviousEntry{"raft.previous-entry", kSafety, "2B", "Raft paper, Figure 2",
    "A follower rejects an AppendEntries unless its log has an entry at prevLogIndex whose term "
    "is prevLogTerm."};
inline constexpr Rule kLogMatching{"raft.log-matching", kSafety, "2B", "Raft paper, Figure 3",
    "If two logs have an entry with the same index and term, they are identical up to that entry. "
    "Terms in a log never decrease, and never exceed the server's term."};
inline constexpr Rule kAppendOnly{"raft.append-only", kSafety, "2B", "Raft paper, Figure 3",
    "A leader never overwrites or deletes entries in its log."};
inline constexpr Rule kLeaderCompleteness{
    "raft.leader-completeness", kSafety, "2B", "Raft paper, Figure 3",
    "A committed entry is in the logs of all later leaders."};
inline constexpr Conduct kUpToDate{"raft.up-to-date", kSafety, "2B", "Raft paper, 5.4.1",
    "A server votes only for a candidate whose log is at least as up-to-date as its own."};
inline constexpr Rule kKeepEntries{"raft.keep-entries", kSafety, "2B", "Raft paper, Figure 2",
    "A successful reply promises all entries of its request. A server deletes an entry only if "
    "that entry, or an earlier one, conflicts with the leader's log."};
inline constexpr Rule kConflict{"raft.conflict", kSafety, "2B", "Raft paper, Figure 2",
    "A follower deletes a conflicting entry, and all entries after it."};
inline constexpr Conduct kNewTermTimer{"raft.new-term-timer", kLiveness, "2B", "Raft paper, Figure 2",
    "A server that hears from no leader starts an election within {0}, even while it keeps "
    "rejecting vote requests with higher and higher terms.",
    {absl::Seconds(3)}};
inline constinit Conduct kApplySoon{"raft.apply-soon", kBudget, "2B", "this lab",
    "On average, a server applies an entry within {0} of learning that it is committed.",
    {absl::Milliseconds(30)}};
inline constinit Conduct kApplyEach{"raft.apply-each", kBudget, "2B", "this lab",
    "A server applies every entry within {0} of learning that it is committed.",
    {absl::Milliseconds(80)}};
inline constinit Conduct kFastBackup{"raft.fast-backup", kBudget, "2B", "Raft paper, 5.3",
    "A leader needs at most {0} rejections to back up over {1} entries that a follower lacks or "
    "must replace.", {25, 100}};
inline constinit Conduct kBytes{"raft.bytes", kBudget, "2B", "this lab",
    "Three servers send at most {0} bytes in total for {1} commands of {2} bytes each.",
    {200'000, 10, 5'000}};
inline constinit Conduct kBytesAfterElection{"raft.bytes-after-election", kBudget, "2B", "this lab",
    "Two servers with identical logs send at most {0} bytes to elect a leader and commit a short "
    "command.", {50'000}};
inline constexpr MainTask kUsesNextIndex{
    "raft.bytes-after-election.whole-log", kBudget, "2B", "Raft paper, 5.3",
    "Leaders use nextIndex instead of always sending the whole log. Graded tests report this "
    "only if they resend the log both for new commands and after an election."};
inline constinit Conduct kElectionRpcs{"raft.election-rpcs", kBudget, "2B", "this lab",
    "Three servers send at most {0} RPCs in total before the test finds their first leader.",
    {30}};
inline constinit Conduct kCommandRpcs{"raft.command-rpcs", kBudget, "2B", "this lab",
    "Three servers send at most {0} RPCs in total for {1} back-to-back commands.",
    {100, 12}};
inline constinit Conduct kIdleRpcs{"raft.idle-rpcs", kBudget, "2B", "this lab",
    "An idle cluster of N servers sends at most {0} x N RPCs per second in total. The leader may "
    "send all of them.", {20}};

inline constexpr Conduct kSaveTerm{"raft.save-term", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves a new term before it sends any message in that term. It restarts as a "
    "follower in the saved term.", {}, Rule::kAboutSaves};
inline constexpr Conduct kSaveVote{"raft.save-vote", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves its vote before it replies, and remembers the vote after a restart.",
    {}, Rule::kAboutSaves};
inline constexpr Conduct kSaveEntries{"raft.save-entries", kSafety, "2C", "Raft paper, Figure 2",
    "A follower saves entries before it acknowledges them. A leader saves an entry before it "
    "counts itself towards that entry's majority.", {}, Rule::kAboutSaves};
inline constexpr MainTask kSavesState{"raft.save-entries.never", kSafety, "2C", "Raft paper, Figure 2",
    "Persistence is implemented: between Start() and the command's commit, some server calls "
    "Save().", {},
    Rule::kAboutSaves};

inline constexpr Rule kSnapshotOrder{"raft.snapshot-order", kContract, "2D", "Raft paper, 7",
    "A service never receives a snapshot that ends before its last applied index."};
inline constexpr Conduct kSnapshotRepeat{"raft.snapshot-order.repeat", kContract, "2D",
    "Raft paper, 7",
    "A service never receives a snapshot that ends exactly at its last applied index."};
inline constexpr Rule kSnapshotContent{"raft.snapshot-content", kSafety, "2D", "Raft paper, 7",
    "A snapshot contains exactly the bytes that a service produced at its index, and covers only "
    "applied entries."};
inline constexpr Rule kInstallDiscards{
    "raft.install-discards", kSafety, "2D", "Raft paper, Figure 13",
    "A follower discards its whole log if the log conflicts with a snapshot that it installs."};
inline constexpr Rule kInstallKeeps{"raft.install-keeps", kSafety, "2D", "Raft paper, Figure 13",
    "If a snapshot matches a follower's log, the follower keeps the entries after it. A stale "
    "request never removes applied entries."};
inline constinit Rule kInstallApplies{
    "raft.install-applies", kLiveness, "2D", "Raft paper, Figure 13",
    "The service receives an installed snapshot within {0}, even if no entry follows it.",
    {absl::Seconds(2)}};
inline constexpr Conduct kInstallResetsTimer{
    "raft.install-resets-timer", kLiveness, "2D", "Raft paper, Figure 13",
    "After each InstallSnapshot from its leader, a follower does not start an election for at "
    "least {0}.",
    {absl::Milliseconds(120)}};
inline constexpr Conduct kLogSize{"raft.log-size", kBudget, "2D", "this lab",
    "The saved state stays below {0} bytes if the service takes a snapshot every {1} entries. It "
    "may exceed this size for up to {2}.", {2'000, 10, absl::Seconds(1)}};
inline constexpr Rule kSavesSnapshots{"raft.log-size.no-snapshot", kBudget, "2D", "this lab",
    "A server saves its service's snapshots and shortens its saved log. No snapshot test can pass "
    "without this."};
inline constexpr MainTask kCompacts{"raft.log-size.never", kBudget, "2D", "Raft paper, 7",
    "Log compaction is implemented, and happens repeatedly: saved state that has exceeded its "
    "size limit does not keep growing."};
inline constexpr Rule kSendsSnapshot{"raft.agreement.no-install", kLiveness, "2D", "Raft paper, 7",
    "A leader sends InstallSnapshot to a follower that has missed hundreds of entries."};
inline constinit Conduct kFewInstalls{"raft.few-installs", kBudget, "2D", "this lab",
    "While nothing fails, at most one InstallSnapshot is sent for every {0} entries.", {3}};
inline constinit Conduct kFreeMemory{"raft.free-memory", kBudget, "2D", "this lab",
    "A server frees compacted entries: its memory grows by at most {0} percent of the size of the "
    "commands that snapshots have replaced.", {75}};

inline constexpr Conduct kPreVoteFirst{"raft.pre-vote-first", kSafety, "2E", "dissertation, 9.6",
    "A server starts a new term only after a majority has granted its PreVote for that term. A "
    "pre-vote expires when the server changes term or hears from a leader."};
inline constexpr MainTask kAsksForPreVotes{
    "raft.pre-vote-first.never", kSafety, "2E", "dissertation, 9.6",
    "PreVote is implemented: a candidate obtains another server's pre-vote before it starts a new "
    "term."};
inline constexpr Conduct kPreVotesAlone{
    "raft.election.alone-with-pre-vote", kLiveness, "2E", "dissertation, 9.6",
    "A single-server cluster still works with PreVote and CheckQuorum. Only later stages report "
    "this rule, and they then test with more servers where possible."};
inline constexpr Conduct kPreVoteKeepsTerm{
    "raft.pre-vote-keeps-term", kSafety, "2E", "dissertation, 9.6",
    "A PreVote does not change the receiver's term."};
inline constexpr Conduct kPreVoteTimer{"raft.pre-vote-timer", kLiveness, "2E", "dissertation, 9.6",
    "Receiving a PreVote does not reset the election timer. A server that hears from no leader "
    "sends its own PreVote within {0}.", {absl::Seconds(6)}};
inline constexpr Conduct kLoyalty{"raft.loyalty", kSafety, "2E", "Raft paper, 6",
    "A server that has heard from its leader in the last {0} rejects a PreVote, and ignores a "
    "RequestVote, including its term.", {absl::Milliseconds(50)}};
inline constexpr Rule kSteadyLeader{"raft.steady-leader", kLiveness, "2E", "dissertation, 4.2.3",
    "No server deposes a leader while a majority hears from it. The servers that can reach this "
    "leader apply each command within {0}.", {absl::Seconds(2)}};
inline constexpr Rule kStepDown{"raft.step-down", kLiveness, "2E", "dissertation, 6.2",
    "A leader steps down within {0} if it stops receiving replies from a majority.",
    {absl::Seconds(5)}};
inline constexpr Rule kNoLonelyTerm{"raft.no-lonely-term", kLiveness, "2E", "dissertation, 9.6",
    "A server that cannot reach a majority does not start a new term."};
inline constexpr Rule kLostCandidate{"raft.lost-candidate", kLiveness, "2E", "Raft paper, Figure 2",
    "If one connected server is in a newer term, all servers reach the same term within {0}.",
    {absl::Seconds(10)}};
inline constexpr Conduct kVoteNow{"raft.vote-now", kSafety, "2E", "dissertation, 3.10, 4.2.3",
    "A candidate sends RequestVoteNow only after receiving a TimeoutNow, and sends no RequestVote "
    "in that election."};
inline constexpr Rule kTransfer{"raft.transfer", kLiveness, "2E", "dissertation, 3.10",
    "A leader transfers leadership to a connected successor within {0}, with a single election.",
    {absl::Seconds(2)}};
inline constexpr Conduct kTransferLogFirst{
    "raft.transfer-log-first", kSafety, "2E", "dissertation, 3.10",
    "A leader sends TimeoutNow only after its successor has received the leader's whole log."};
inline constexpr Rule kTransferNoCommand{
    "raft.transfer-no-command", kContract, "2E", "dissertation, 3.10",
    "A leader accepts no commands during a leadership transfer."};
inline constexpr Rule kTransferToLaggard{
    "raft.transfer-to-laggard", kLiveness, "2E", "dissertation, 3.10",
    "A successor that is {1} entries behind becomes leader within {0}, if the transfer is "
    "requested once per second.",
    {absl::Seconds(15), 300}};
inline constexpr Rule kOnlyLeaderTransfers{
    "raft.only-leader-transfers", kContract, "2E", "raft/raft.h",
    "TransferLeadership() returns false on a server that is not the leader."};
inline constinit Rule kTransferEnds{"raft.transfer-ends", kLiveness, "2E", "dissertation, 3.10",
    "If the successor in a transfer is down, the leader accepts commands again within {0}.",
    {absl::Seconds(5)}};

inline constexpr Rule kOneVoter{"raft.one-voter", kSafety, "2F", "dissertation, 4.1",
    "A membership change adds or removes one voter at a time, and never removes the last voter."};
inline constexpr Conduct kOneChange{"raft.one-change", kSafety, "2F", "dissertation, 4.1",
    "A leader starts a membership change only after the previous one is committed."};
inline constexpr Conduct kOwnTermFirst{"raft.own-term-first", kSafety, "2F", "this lab",
    "A leader commits an entry from its own term before it adds or removes a voter."};
inline constexpr Rule kVotersCommit{"raft.voters-commit", kSafety, "2F", "dissertation, 4.1, 4.2.2",
    "Committing an entry requires a majority of the voters in the latest configuration in the "
    "leader's log. The leader counts only if it is a voter."};
inline constexpr Rule kSnapshotMembers{"raft.snapshot-members", kSafety, "2F", "Raft paper, 7",
    "A snapshot begins with the cluster's members as of its last index."};
inline constinit Rule kChangeEnds{"raft.change-ends", kLiveness, "2F", "dissertation, 4.1",
    "A membership change is committed within {0}, if it is requested repeatedly. Its entry is "
    "applied as a kNoop that carries the members.", {absl::Seconds(20)}};
inline constexpr MainTask kBeginsChanges{
    "raft.change-ends.never", kLiveness, "2F", "dissertation, 4.1",
    "Membership changes are implemented: ChangeMembers() does not reject every change."};
inline constexpr Rule kSenselessChange{"raft.senseless-change", kContract, "2F", "raft/raft.h",
    "ChangeMembers() returns index 0 if it is asked to add an existing member, to promote a "
    "server that is not a learner, or to remove a server that is not a member."};
inline constexpr Rule kOnlyTheChange{"raft.only-the-change", kContract, "2F", "this lab",
    "A membership change does only what was requested: a removed voter does not become a learner, "
    "and all other learners remain."};
inline constexpr Rule kSuccessorVotes{"raft.successor-votes", kContract, "2F", "this lab",
    "TransferLeadership() returns false if the successor is not a voter."};
inline constexpr Rule kLearnerFirst{"raft.learner-first", kLiveness, "2F", "dissertation, 4.2.1",
    "A learner becomes a voter only if it has all committed entries, and has replied to the "
    "leader in the last {0}.",
    {absl::Seconds(5)}};
inline constexpr Rule kRemovedLeader{"raft.removed-leader", kLiveness, "2F", "dissertation, 4.2.2",
    "A leader steps down when its own removal is committed, and a remaining voter becomes leader "
    "within {0}.",
    {absl::Seconds(10)}};

inline constexpr Rule kJointPhase{"raft.joint-phase", kSafety, "2G", "Raft paper, 6",
    "A joint phase includes the old and the new voters, and needs a majority of each set. Only "
    "after its entry is committed does it end, leaving just the new voters."};
inline constexpr Rule kSenselessVoters{"raft.senseless-voters", kContract, "2G", "raft/raft.h",
    "ReplaceVoters() returns index 0 if the new set of voters is empty or includes a server that "
    "is not a member."};
inline constexpr Rule kJointPhaseEnds{"raft.joint-phase-ends", kLiveness, "2G", "dissertation, 4.3",
    "Whichever server is leader ends a joint phase within {0}, without being asked.",
    {absl::Seconds(10)}};
inline constexpr MainTask kBeginsJointPhases{
    "raft.change-ends.no-joint-phase", kLiveness, "2G", "Raft paper, 6",
    "Joint consensus is implemented: ReplaceVoters() does not reject every set of voters."};

inline constexpr Rule kReadId{"raft.read-id", kContract, "2H", "raft/apply.h",
    "The ApplyMsg that answers a read carries the id that was passed to StartRead() on that "
    "server."};
inline constexpr Rule kReadFresh{"raft.read-fresh", kSafety, "2H", "dissertation, 6.4",
    "A read's index is at least that of every entry that was applied before the read began."};
inline constexpr Rule kReadConfirmed{"raft.read-confirmed", kSafety, "2H", "dissertation, 6.4",
    "A leader answers a read only after a majority of the voters has replied to requests sent "
    "after the read began."};
inline constinit Rule kReadEnds{"raft.read-ends", kLiveness, "2H", "dissertation, 6.4",
    "With a connected majority, a read completes within {0}, even if there are no writes. A "
    "leader answers every read unless its term ends.",
    {absl::Seconds(10)}};
inline constinit Conduct kReadSpeed{"raft.read-speed", kBudget, "2H", "this lab",
    "A read takes at most {0} on average.", {absl::Milliseconds(50)}};
inline constexpr MainTask kReadNoEntry{"raft.read-no-entry", kBudget, "2H", "dissertation, 6.4",
    "Reads bypass the log: it grows by fewer than {0} entries during {1} reads.", {10, 20}};

inline constexpr Conduct kServiceCompacts{"raft.service-compacts", kBudget, "", "Raft paper, 7",
    "Raft's saved state is at most {0} times the size limit that the service was given. It may "
    "exceed this bound for up to {1}.", {8, absl::Seconds(1)}};
inline constexpr Rule kServiceSnapshots{"raft.service-compacts.never", kBudget, "", "Raft paper, 7",
    "A service that was given a size limit takes snapshots. No snapshot test can pass without "
    "this."};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kElection, {{absl::Seconds(2), absl::Seconds(15)}}},
    {kHardElection, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kRpcBudget, {{10, 1'000}, {2, 1'000}, {100, 100'000}}, Off{}},
    {kAgreement, {{absl::Seconds(4), absl::Seconds(20)}}},
    {kCatchUp, {{absl::Seconds(5), absl::Seconds(30)}}},
    {kApplySoon, {{absl::Milliseconds(2), absl::Milliseconds(500)}},
     Off{"Raft2B.AppliesSoon Raft2B.AppliesSoonAfterFaults"}},
    {kApplyEach, {{absl::Milliseconds(2), absl::Milliseconds(500)}}, Off{"Raft2B.NoLostWakeUp"}},
    {kFastBackup, {{1, 99}},
     Off{"Raft2B.BackupOverShortLog Raft2B.BackupWithinTerm Raft2B.BackupOverLostTerm"}},
    {kBytes, {{100'000, 2'000'000}},
     Off{"Raft2B.RPCBytes LogPC.RPCBytes Raft2B.RPCBytesAfterRefusal Raft2B.TrafficAfterFaults "
         "Raft2C.TrafficAfterRestarts Raft2B.TrafficAfterLateReplies "
         "Raft2D.InstallsAfterLateReplies"}},
    {kBytesAfterElection, {{1'000, 90'000}},
     Off{"Raft2B.RPCBytesAfterElection LogPC.RPCBytesAfterElection"}},
    {kElectionRpcs, {{2, 1'000}}, Off{"Raft2B.Count LogPC.Count"}},
    {kCommandRpcs, {{2, 1'000}},
     Off{"Raft2B.Count LogPC.Count Raft2B.TrafficAfterFaults Raft2C.TrafficAfterRestarts"}},
    {kIdleRpcs, {{1, 1'000}},
     Off{"Raft2B.CountAfterElections Raft2B.Count LogPC.Count Raft2B.TrafficAfterFaults "
         "Raft2C.TrafficAfterRestarts Raft2B.TrafficAfterLateReplies "
         "Raft2D.InstallsAfterLateReplies"}},
    {kInstallApplies, {{absl::Seconds(1), absl::Seconds(10)}}},
    {kFewInstalls, {{1, 10}}, Off{"Raft2D.InstallsAfterFaults Raft2D.InstallsAfterLateReplies"}},
    {kFreeMemory, {{10, 95}}, Off{"Raft2D.FreesMemory"}},
    {kTransferEnds, {{absl::Seconds(1), absl::Seconds(10)}}},
    {kChangeEnds, {{absl::Seconds(5), absl::Seconds(30)}}},
    {kReadEnds, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kReadSpeed, {{absl::Milliseconds(2), absl::Milliseconds(500)}}, Off{"Raft2H.Speed"}},
};
// clang-format on

}  // namespace tests::raft_rules

#endif  // RAFTLAB_TESTS_ORACLES_RULES_H_
