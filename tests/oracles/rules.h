// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab 2. They also hold for the Raft below a service. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_ORACLES_RULES_H_
#define RAFTLAB_TESTS_ORACLES_RULES_H_

#include "sim/rule.h"

namespace tests::raft_rules {

using sim::Conduct;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{
    "raft.message-fields", kContract, "2A", "Raft paper, Figures 2 and 13",
    "Messages keep the names and types of the given fields. The indices and terms of entries "
    "begin with 1."};
inline constexpr Conduct kNoOwnHeartbeat{"raft.no-own-heartbeat", kContract, "2A", "this lab",
    "No RPC of your own replaces AppendEntries. A leader that calls other servers sends an "
    "AppendEntries at least once in {0}.", {absl::Seconds(1)}};
inline constexpr Rule kElection{"raft.election", kLiveness, "2A", "Raft paper, 5.2",
    "A connected majority has a leader within {0}.", {absl::Seconds(5)}};
inline constexpr Rule kHardElection{"raft.hard-election", kLiveness, "2A", "Raft paper, 5.2",
    "After a split vote, a crash or a partial partition, a connected majority has a leader "
    "within {0}. Heartbeats of a deposed leader do not prevent this.", {absl::Seconds(10)}};
inline constexpr Rule kOneLeader{"raft.one-leader", kSafety, "2A", "Raft paper, Figure 3",
    "A term has at most one leader."};
inline constexpr Rule kMajorityVote{"raft.majority-vote", kSafety, "2A", "Raft paper, 5.2",
    "A leader has the votes of a majority of all servers, all from its own term. Each voter "
    "counts once."};
inline constexpr Conduct kLeadOwnTerm{"raft.lead-own-term", kSafety, "2A", "Raft paper, 5.1",
    "A server acts as leader only in a term in which it stood for election. The first election "
    "begins term 1."};
inline constexpr Conduct kOneVote{"raft.one-vote", kSafety, "2A", "Raft paper, 5.2",
    "A server votes for at most one candidate in a term."};
inline constexpr Conduct kNewestTerm{"raft.newest-term", kSafety, "2A", "Raft paper, Figure 2",
    "A server adopts a newer term from a request or reply within {0}, and replies with that term. "
    "Its term never falls. It may ignore vote requests for {1} after it has heard a leader.",
    {absl::Milliseconds(250), absl::Seconds(5)}};
inline constexpr Conduct kOldTerm{"raft.old-term", kSafety, "2A", "Raft paper, 5.1",
    "A server refuses every request of an older term."};
inline constexpr Rule kSameTerm{"raft.same-term", kLiveness, "2A", "Raft paper, 5.1",
    "A leader's heartbeats bring all connected servers into its term within {0}.",
    {absl::Milliseconds(50)}};
inline constexpr Rule kLeaderStays{"raft.leader-stays", kLiveness, "2A", "Raft paper, 5.6",
    "A leader keeps its term while a majority hears it and nothing else fails."};
inline constexpr Conduct kTimerReset{"raft.timer-reset", kLiveness, "2A", "Raft paper, Figure 2",
    "Each request of the current leader resets the election timer, even a refused request. A "
    "candidate of that term becomes a follower."};
inline constexpr Conduct kVoteResetsTimer{
    "raft.vote-resets-timer", kLiveness, "2A", "Raft paper, Figure 2",
    "After it has granted a vote, a server begins no election for {0}.", {absl::Milliseconds(100)}};
inline constexpr Rule kTimerRuns{"raft.timer-runs", kLiveness, "2A", "Raft paper, Figure 2",
    "A server that hears no leader stands for election within {0}. Requests that it refuses do "
    "not reset its timer.", {absl::Seconds(5)}};
inline constexpr Conduct kRpcBudget{"raft.rpc-budget", kBudget, "2A", "this lab",
    "A run makes at most {0} RPCs a second from each server to each other server. It may add {1} "
    "for each server and command, and {2} more.", {60, 20, 1'000}};

inline constexpr Rule kAgreement{"raft.agreement", kLiveness, "2B", "Raft paper, 5.3",
    "The servers of a connected majority apply a command within {0}, and within {1} if the "
    "leader's term lasts. On an unreliable network, time without a leader does not count, up to "
    "{2} in all.", {absl::Seconds(10), absl::Seconds(2), absl::Seconds(30)}};
inline constexpr Rule kCatchUp{"raft.catch-up", kLiveness, "2B", "Raft paper, 5.3",
    "A connected server applies a committed entry within {0}.", {absl::Seconds(30)}};
inline constexpr Rule kNextIndex{"raft.next-index", kLiveness, "2B", "Raft paper, 5.3",
    "A leader moves nextIndex back after a refusal. It sends the same refused request fewer than "
    "{0} times.", {20'000}};
inline constexpr Rule kStartAppends{"raft.start-appends", kContract, "2B", "Raft paper, Figure 2",
    "A leader accepts each command, also an equal one, and also if it reaches nobody. Commands "
    "in a row get consecutive indices."};
inline constexpr Rule kStartIndex{"raft.start-index", kSafety, "2B", "Raft paper, Figure 2",
    "A new command gets an index after all committed entries. It stays there while the leader's "
    "term lasts. No other entry is applied with this index and term."};
inline constexpr Rule kApplyOrder{"raft.apply-order", kContract, "2B", "Raft paper, Figure 2",
    "A server applies entries in the order of the log, each once."};
inline constexpr Rule kApplyTerm{"raft.apply-term", kContract, "2B", "raft/apply.h",
    "An applied entry or snapshot carries the term of the entry at its index."};
inline constexpr Rule kSameEntry{"raft.same-entry", kSafety, "2B", "Raft paper, Figure 3",
    "All servers apply the same entry at an index."};
inline constexpr Rule kGivenCommands{"raft.given-commands", kSafety, "2B", "Raft paper, Figure 2",
    "Each applied command was given to Start(), with the same bytes, and at least as often. An "
    "entry of Raft's own is applied as kNoop."};
inline constexpr Rule kAnyCommand{"raft.any-command", kContract, "2B", "this lab",
    "A command has 1 to {0} bytes of any value.",
    {200'000}};
inline constexpr Rule kCommitMajority{"raft.commit-majority", kSafety, "2B", "Raft paper, 5.3",
    "An entry is committed only when a majority has acknowledged it. A success counts only for "
    "the entries and the term of its request."};
inline constexpr Rule kCommitOwnTerm{
    "raft.commit-own-term", kSafety, "2B", "Raft paper, 5.4.2, Figure 8",
    "A leader counts replicas only for entries of its own term. Older entries are committed with "
    "them."};
inline constexpr Conduct kFollowerCommit{"raft.follower-commit", kSafety, "2B", "Raft paper, Figure 2",
    "A follower commits no further than leaderCommit, and no further than the last entry that a "
    "request has checked."};
inline constexpr Conduct kPreviousEntry{"raft.previous-entry", kSafety, "2B", "Raft paper, Figure 2",
    "A follower refuses a request unless its log has the entry at prevLogIndex with the term "
    "prevLogTerm."};
inline constexpr Rule kLogMatching{"raft.log-matching", kSafety, "2B", "Raft paper, Figure 3",
    "Two logs with an entry of the same index and term are identical up to that entry. Terms in "
    "a log never fall, and never exceed the server's term."};
inline constexpr Rule kAppendOnly{"raft.append-only", kSafety, "2B", "Raft paper, Figure 3",
    "A leader never overwrites or deletes entries in its log."};
inline constexpr Rule kLeaderCompleteness{
    "raft.leader-completeness", kSafety, "2B", "Raft paper, Figure 3",
    "A committed entry is in the logs of all later leaders."};
inline constexpr Conduct kUpToDate{"raft.up-to-date", kSafety, "2B", "Raft paper, 5.4.1",
    "A server votes only for a candidate with a log that is at least as up-to-date as its own."};
inline constexpr Rule kKeepEntries{"raft.keep-entries", kSafety, "2B", "Raft paper, Figure 2",
    "A server deletes entries only from the first conflict with its leader's log on."};
inline constexpr Rule kConflict{"raft.conflict", kSafety, "2B", "Raft paper, Figure 2",
    "A follower deletes a conflicting entry, and all entries after it."};
inline constexpr Conduct kNewTermTimer{"raft.new-term-timer", kLiveness, "2B", "Raft paper, Figure 2",
    "A server that only refuses votes in ever newer terms stands for election within {0}.",
    {absl::Seconds(3)}};
inline constexpr Rule kApplySoon{"raft.apply-soon", kBudget, "2B", "this lab",
    "A server applies an entry within {0} on average after it knows of the commit.",
    {absl::Milliseconds(30)}};
inline constexpr Rule kApplyEach{"raft.apply-each", kBudget, "2B", "this lab",
    "A server applies each entry within {0} after it knows of the commit.",
    {absl::Milliseconds(80)}};
inline constexpr Rule kFastBackup{"raft.fast-backup", kBudget, "2B", "Raft paper, 5.3",
    "A leader needs at most {0} refusals to get past {1} entries that a follower lacks or must "
    "replace.", {25, 100}};
inline constexpr Rule kBytes{"raft.bytes", kBudget, "2B", "this lab",
    "Three servers send at most {0} bytes for {1} commands of {2} bytes each.",
    {200'000, 10, 5'000}};
inline constexpr Rule kBytesAfterElection{"raft.bytes-after-election", kBudget, "2B", "this lab",
    "Two servers with equal logs send at most {0} bytes to elect a leader and to agree on a "
    "short command.", {50'000}};
inline constexpr Rule kElectionRpcs{"raft.election-rpcs", kBudget, "2B", "this lab",
    "Three servers make at most {0} RPCs until the test sees their first leader.", {30}};
inline constexpr Rule kCommandRpcs{"raft.command-rpcs", kBudget, "2B", "this lab",
    "Three servers make at most {0} RPCs for {1} commands that come one right after the other.",
    {100, 12}};
inline constexpr Rule kIdleRpcs{"raft.idle-rpcs", kBudget, "2B", "this lab",
    "An idle cluster makes at most {0} RPCs a second for each server.", {20}};

inline constexpr Conduct kSaveTerm{"raft.save-term", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves a new term before any message of that term leaves. It restarts as a follower "
    "in the saved term.", {}, Rule::kAboutSaves};
inline constexpr Conduct kSaveVote{"raft.save-vote", kSafety, "2C", "Raft paper, Figure 2",
    "A server saves its vote before the reply leaves, and keeps the vote after a restart.",
    {}, Rule::kAboutSaves};
inline constexpr Conduct kSaveEntries{"raft.save-entries", kSafety, "2C", "Raft paper, Figure 2",
    "A follower saves entries before it acknowledges them. A leader saves an entry before it "
    "counts itself for that entry.", {}, Rule::kAboutSaves};

inline constexpr Rule kSnapshotOrder{"raft.snapshot-order", kContract, "2D", "Raft paper, 7",
    "A service gets no snapshot through an index that it has applied already."};
inline constexpr Rule kSnapshotContent{"raft.snapshot-content", kSafety, "2D", "Raft paper, 7",
    "A snapshot has the unchanged bytes that a service made at its index. It covers only applied "
    "entries."};
inline constexpr Rule kInstallDiscards{
    "raft.install-discards", kSafety, "2D", "Raft paper, Figure 13",
    "A follower discards its whole log if the log contradicts a snapshot."};
inline constexpr Rule kInstallKeeps{"raft.install-keeps", kSafety, "2D", "Raft paper, Figure 13",
    "A follower keeps the entries after a snapshot that agrees with its log. Old requests remove "
    "no applied entries."};
inline constexpr Rule kInstallApplies{
    "raft.install-applies", kLiveness, "2D", "Raft paper, Figure 13",
    "The service gets an installed snapshot within {0}, even if no entry follows.",
    {absl::Seconds(2)}};
inline constexpr Conduct kInstallResetsTimer{
    "raft.install-resets-timer", kLiveness, "2D", "Raft paper, Figure 13",
    "After each snapshot of its leader, a follower begins no election for {0}.",
    {absl::Milliseconds(120)}};
inline constexpr Rule kLogSize{"raft.log-size", kBudget, "2D", "this lab",
    "The saved state stays below {0} bytes if the service makes a snapshot every {1} entries.",
    {2'000, 10}};
inline constexpr Rule kFewInstalls{"raft.few-installs", kBudget, "2D", "this lab",
    "While nothing fails, at most one InstallSnapshot is sent for every {0} entries.", {3}};
inline constexpr Rule kFreeMemory{"raft.free-memory", kBudget, "2D", "this lab",
    "A server's memory grows by at most {0} percent of the size of the commands that snapshots "
    "have replaced.", {75}};

inline constexpr Conduct kPreVoteFirst{"raft.pre-vote-first", kSafety, "2E", "dissertation, 9.6",
    "A server begins a term only after a majority has said yes to its PreVote for that term. A "
    "yes counts until the term changes or a leader is heard."};
inline constexpr Conduct kPreVoteKeepsTerm{
    "raft.pre-vote-keeps-term", kSafety, "2E", "dissertation, 9.6",
    "A PreVote does not change the receiver's term."};
inline constexpr Conduct kPreVoteTimer{"raft.pre-vote-timer", kLiveness, "2E", "dissertation, 9.6",
    "A PreVote does not reset the election timer. A server that hears no leader sends its own "
    "PreVote within {0}.", {absl::Seconds(6)}};
inline constexpr Conduct kLoyalty{"raft.loyalty", kSafety, "2E", "Raft paper, 6",
    "A server that has heard its leader in the last {0} refuses a PreVote. It also ignores a "
    "RequestVote and its term.", {absl::Milliseconds(50)}};
inline constexpr Rule kSteadyLeader{"raft.steady-leader", kLiveness, "2E", "dissertation, 4.2.3",
    "No server deposes a leader that a majority hears. The servers that reach this leader apply "
    "each command within {0}.", {absl::Seconds(2)}};
inline constexpr Rule kStepDown{"raft.step-down", kLiveness, "2E", "dissertation, 6.2",
    "A leader steps down within {0} if no majority answers it.", {absl::Seconds(5)}};
inline constexpr Rule kNoLonelyTerm{"raft.no-lonely-term", kLiveness, "2E", "dissertation, 9.6",
    "A server that reaches no majority begins no term."};
inline constexpr Rule kLostCandidate{"raft.lost-candidate", kLiveness, "2E", "Raft paper, Figure 2",
    "If one connected server is in a newer term, all servers have the same term within {0}.",
    {absl::Seconds(10)}};
inline constexpr Conduct kVoteNow{"raft.vote-now", kSafety, "2E", "dissertation, 3.10, 4.2.3",
    "A candidate sends RequestVoteNow only after a TimeoutNow. In that election it sends no "
    "RequestVote."};
inline constexpr Rule kTransfer{"raft.transfer", kLiveness, "2E", "dissertation, 3.10",
    "A leader hands over to a connected successor within {0}, with one election.",
    {absl::Seconds(2)}};
inline constexpr Conduct kTransferLogFirst{
    "raft.transfer-log-first", kSafety, "2E", "dissertation, 3.10",
    "A leader sends TimeoutNow only after its successor has received all its entries."};
inline constexpr Rule kTransferNoCommand{
    "raft.transfer-no-command", kContract, "2E", "dissertation, 3.10",
    "A leader takes no command while it hands over."};
inline constexpr Rule kTransferToLaggard{
    "raft.transfer-to-laggard", kLiveness, "2E", "dissertation, 3.10",
    "A successor that lacks {1} entries leads within {0}, if the leader is asked once a second.",
    {absl::Seconds(15), 300}};
inline constexpr Rule kOnlyLeaderTransfers{
    "raft.only-leader-transfers", kContract, "2E", "raft/raft.h",
    "TransferLeadership() returns false on a server that does not lead."};
inline constexpr Rule kTransferEnds{"raft.transfer-ends", kLiveness, "2E", "dissertation, 3.10",
    "If its successor is down, a leader takes commands again within {0}.", {absl::Seconds(5)}};

inline constexpr Rule kOneVoter{"raft.one-voter", kSafety, "2F", "dissertation, 4.1",
    "A change adds or removes one voter. The last voter stays."};
inline constexpr Conduct kOneChange{"raft.one-change", kSafety, "2F", "dissertation, 4.1",
    "A leader begins a change only when the last change is committed."};
inline constexpr Conduct kOwnTermFirst{"raft.own-term-first", kSafety, "2F", "this lab",
    "A leader commits an entry of its own term before it adds or removes a voter."};
inline constexpr Rule kVotersCommit{"raft.voters-commit", kSafety, "2F", "dissertation, 4.1, 4.2.2",
    "An entry is committed only by a majority of the latest voters in the leader's log. The "
    "leader counts only if it is a voter."};
inline constexpr Rule kSnapshotMembers{"raft.snapshot-members", kSafety, "2F", "Raft paper, 7",
    "A snapshot begins with the members as of its last index."};
inline constexpr Rule kChangeEnds{"raft.change-ends", kLiveness, "2F", "dissertation, 4.1",
    "A change is committed within {0}, if the leader is asked again and again. Its entry is "
    "applied as kNoop, with the members.", {absl::Seconds(20)}};
inline constexpr Rule kSenselessChange{"raft.senseless-change", kContract, "2F", "raft/raft.h",
    "ChangeMembers() returns index 0 if it is asked to add a member, to promote a server that is "
    "no learner, or to remove a server that is no member."};
inline constexpr Rule kOnlyTheChange{"raft.only-the-change", kContract, "2F", "this lab",
    "A change does only what was asked. A removed voter does not become a learner, and each other "
    "learner stays."};
inline constexpr Rule kSuccessorVotes{"raft.successor-votes", kContract, "2F", "this lab",
    "TransferLeadership() returns false if the successor is no voter."};
inline constexpr Rule kLearnerFirst{"raft.learner-first", kLiveness, "2F", "dissertation, 4.2.1",
    "A learner becomes a voter only if it has all committed entries, and has answered in the last {0}.",
    {absl::Seconds(5)}};
inline constexpr Rule kRemovedLeader{"raft.removed-leader", kLiveness, "2F", "dissertation, 4.2.2",
    "A leader steps down when its removal is committed. A voter leads within {0}.",
    {absl::Seconds(10)}};

inline constexpr Rule kJointPhase{"raft.joint-phase", kSafety, "2G", "Raft paper, 6",
    "A joint phase has the old and the new voters, and needs a majority of each. It ends with "
    "the new voters, after its entry is committed."};
inline constexpr Rule kSenselessVoters{"raft.senseless-voters", kContract, "2G", "raft/raft.h",
    "ReplaceVoters() returns index 0 for an empty set, and for a set with a server that is no "
    "member."};
inline constexpr Rule kJointPhaseEnds{"raft.joint-phase-ends", kLiveness, "2G", "dissertation, 4.3",
    "Any leader ends a joint phase without being asked, within {0}.", {absl::Seconds(10)}};

inline constexpr Rule kReadId{"raft.read-id", kContract, "2H", "raft/apply.h",
    "The answer to a read carries the id that StartRead() received on that server."};
inline constexpr Rule kReadFresh{"raft.read-fresh", kSafety, "2H", "dissertation, 6.4",
    "The index of a read covers every entry that was applied before the read began."};
inline constexpr Rule kReadConfirmed{"raft.read-confirmed", kSafety, "2H", "dissertation, 6.4",
    "A leader answers a read only after a majority of the voters has answered requests that left "
    "after the read began."};
inline constexpr Rule kReadEnds{"raft.read-ends", kLiveness, "2H", "dissertation, 6.4",
    "With a connected majority, a read ends within {0}, also if nobody writes. A leader that keeps "
    "its term answers every read.",
    {absl::Seconds(10)}};
inline constexpr Rule kReadSpeed{"raft.read-speed", kBudget, "2H", "this lab",
    "A read takes at most {0} on average.", {absl::Milliseconds(50)}};
inline constexpr Rule kReadNoEntry{"raft.read-no-entry", kBudget, "2H", "dissertation, 6.4",
    "The log grows by fewer than {0} entries during {1} reads.", {10, 20}};

inline constexpr Rule kServiceCompacts{"raft.service-compacts", kBudget, "", "Raft paper, 7",
    "Raft's saved state is at most {0} times as large as the limit that the service was given.",
    {8}};
// clang-format on

}  // namespace tests::raft_rules

#endif  // RAFTLAB_TESTS_ORACLES_RULES_H_
