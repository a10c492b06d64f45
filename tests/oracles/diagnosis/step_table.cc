// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps of the protocol that can break each rule, the most likely one first.

#include <algorithm>
#include <string_view>

#include "tests/oracles/diagnosis/scene.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using namespace raft_rules;  // NOLINT(google-build-using-namespace): the table names most rules

struct StepRow {
  const sim::Rule& rule;
  std::string_view step;
};

// clang-format off
constexpr StepRow kSteps[] = {
    {kOneLeader,
     "The count of votes in the handling of replies to RequestVote. Then the handler of "
     "RequestVote, which grants one vote in a term."},
    {kMajorityVote,
     "The handling of replies to RequestVote: which replies it counts, and how many make a "
     "majority. Each election must begin a new count."},
    {kLeadOwnTerm,
     "The leader's loop and the making of its requests: the role and the term must be read under "
     "one lock. A newer term must end the role of leader."},
    {kSameTerm,
     "The handler of AppendEntries, which adopts a newer term. Then the leader's first heartbeat, "
     "and the term that GetState() returns."},
    {kLeaderStays,
     "The terms that GetState() and Start() return. Then each place that ends the role of leader."},
    {kOneVote,
     "The handler of RequestVote, which checks and sets votedFor. A candidate must set it, too, "
     "and only a newer term may clear it."},
    {kTimerReset,
     "The handler of AppendEntries: it makes the server a follower and restarts the election "
     "timer, before it looks at the log."},
    {kVoteResetsTimer, "The handler of RequestVote: a granted vote restarts the election timer."},
    {kTimerRuns,
     "The handlers of the refused requests: they must not restart the election timer. Then the "
     "timer itself, which must also expire for a candidate."},
    {kNewTermTimer,
     "The handler of RequestVote, and the adoption of a newer term: neither may restart the timer "
     "of a follower that refuses."},
    {kStartAppends, "Start(), and the appending of its entry."},
    {kStartIndex, 
     "The index that Start() returns, and the appending of its entry. Then the kind of the "
     "ApplyMsg."},
    {kApplyTerm, "The making of an ApplyMsg: its field term."},
    {kGivenCommands,
     "The making of an ApplyMsg: its kind and its data. Then each entry that a leader appends, in "
     "Start() or as a no-op. Then the follower's storing of entries."},
    {kCommitMajority,
     "The leader's commit rule, and the matchIndex that it reads. A reply to AppendEntries moves "
     "matchIndex, and each new leader resets it. Then the fiber that applies entries: it must stop at "
     "the commit index."},
    {kCommitOwnTerm, "The leader's commit rule: its check of the entry's term."},
    {kFollowerCommit,
     "The follower's new commit index, in the handler of AppendEntries. Then the fiber that applies "
     "entries: it must stop at the commit index."},
    {kPreviousEntry, "The handler of AppendEntries: its check of the previous entry."},
    {kUpToDate, "The voter's comparison of the two logs."},
    {kConflict,
     "The handler of AppendEntries: its storing of entries, which must cut the log at a conflict."},
    {kApplySoon,
     "The wake-up of the fiber that applies entries, after each new commit index of a leader or a "
     "follower."},
    {kApplyEach,
     "The wake-up of the fiber that applies entries, after each new commit index of a leader or a "
     "follower. Then the wait of that fiber, and its condition."},
    {kFastBackup,
     "The leader's choice of nextIndex after a refusal, and the hint that the follower puts into "
     "the refusal."},
    {kBytes,
     "The leader's nextIndex after a successful AppendEntries, and its choice of the entries to "
     "send."},
    {kBytesAfterElection,
     "The moment at which a server becomes leader: the first value of nextIndex. Then the leader's "
     "choice of the entries to send, which must begin at nextIndex."},
    {kNewestTerm,
     "The handling of the request or reply that brought the newer term: the server must adopt that "
     "term, and become a follower."},
    {kLogMatching,
     "The handler of AppendEntries: its check of the previous entry, and its storing of entries. "
     "Then the leader's request: its entries must follow prevLogIndex and prevLogTerm. "
     "Also the term that a leader gives a new entry."},
    {kLeaderCompleteness,
     "The voter's comparison of the two logs, and the last index and term that a candidate sends. "
     "Then each place that removes entries."},
    {kAppendOnly,
     "The leader's request: prevLogIndex, prevLogTerm and the entries. Then each place where a "
     "leader changes its log."},
    {kSnapshotContent,
     "The way of a snapshot: its saving in Snapshot() and in the handler of InstallSnapshot, its "
     "sending, and its delivery to the service. Index and bytes must stay together. "
     "Each other save must keep the snapshot."},
    {kSaveVote,
     "The handler of RequestVote, which must save votedFor before it returns. Then the saved "
     "state, and its reading at boot."},
    {kSnapshotOrder,
     "The delivery of a snapshot to the service: its condition, and the last applied index after "
     "it. Then the handler of InstallSnapshot, which must ignore an old snapshot."},
    {kOldTerm, "The handler of that request: its check for an older term."},
    {kKeepEntries, "The handler of AppendEntries: its removal of entries."},
    {kSameEntry,
     "The handler of AppendEntries: its check of the previous entry, its storing of entries, and "
     "its new commit index. Then the entry that the applier takes for an index. Also each place "
     "that appends an entry, such as a no-op: only a leader may do that."},
    {kServiceCompacts,
     "The service's step that applies an entry: it must call Snapshot() when state_size() nears the "
     "limit. Then Raft's Snapshot(), which must save a shorter log."},
    {kNextIndex,
     "The leader's choice of nextIndex after a refusal. Then the follower's check of the previous "
     "entry, and the hint in its refusal."},
    {kInstallDiscards, "The handler of InstallSnapshot: its decision to keep or discard the log."},
    {kInstallKeeps, "The handler of InstallSnapshot: its decision to keep or discard the log."},
    {kInstallApplies,
     "The handler of InstallSnapshot: it must move the commit index, and wake the fiber that "
     "applies entries."},
    {kInstallResetsTimer,
     "The handler of InstallSnapshot: it restarts the election timer, before it looks at the "
     "snapshot."},
    {kLogSize,
     "Snapshot(): it must remove the covered entries from the log, and save the shorter log."},
    {kFewInstalls,
     "The leader's choice between InstallSnapshot and AppendEntries, and its nextIndex after a "
     "reply."},
    {kFreeMemory,
     "Each place that keeps entries after a snapshot: the log, a queue for the applier, or the "
     "arguments of a call."},
    {kPreVoteFirst,
     "The handling of replies to PreVote: which replies it counts. Each round must begin a new "
     "count, and the election timer must start a round first. Then the handler of AppendEntries: "
     "it must note that a leader was heard."},
    {kSteadyLeader,
     "The check for a current leader in the handlers of RequestVote and PreVote, also on the "
     "leader itself. Then the leader's check that a majority still answers it."},
    {kLostCandidate,
     "The handler of AppendEntries: it must refuse an older term, and reply with its own term. Then "
     "the handling of that reply, which must make the leader step down."},
    {kPreVoteKeepsTerm, "The handler of PreVote."},
    {kPreVoteTimer, "The handler of PreVote: it must not restart the election timer."},
    {kStepDown,
     "The leader's check that a majority still answers it, and the loop that makes this check. "
     "Then the place that notes an answer: a call without a reply is no answer."},
    {kNoLonelyTerm,
     "The election timer, which must start a round of PreVote first. Then the count of the replies "
     "to PreVote."},
    {kVoteNow,
     "The election that the handler of TimeoutNow starts, and the RPC that each kind of election "
     "sends. Then the check for a TimeoutNow of an older term."},
    {kTransferLogFirst, "The leader's condition for sending TimeoutNow."},
    {kTransferNoCommand,
     "The check for a transfer in Start(), and the time for which a transfer lasts."},
    {kTransferEnds,
     "The time for which a transfer lasts, and the check for a transfer in Start()."},
    {kTransfer,
     "The way of a transfer: the leader's TimeoutNow, the successor's election, and its start as "
     "leader."},
    {kSenselessChange,
     "The making of the new members in ChangeMembers(): its checks of the server's present role."},
    {kSenselessVoters,
     "The making of the joint members in ReplaceVoters(): its checks of the new voters."},
    {kOnlyTheChange,
     "The making of the new members in ChangeMembers() or ReplaceVoters(), and at the end of a "
     "joint phase. Then the search for the latest members, from which they begin."},
    {kOneVoter,
     "ChangeMembers() or ReplaceVoters(): the new members that it puts into the entry. Then the "
     "search for the latest members in the log and the snapshot, from which it begins."},
    {kOneChange,
     "ChangeMembers() and ReplaceVoters(): their check that the last change is committed."},
    {kOwnTermFirst,
     "ChangeMembers() and ReplaceVoters(): their check for a committed entry of the leader's term."},
    {kVotersCommit,
     "The count of a majority among the voters, and the search for the latest members in the log and "
     "the snapshot. Then the new members that a change puts into its entry."},
    {kSnapshotMembers,
     "Snapshot(): the members that it puts before the service's bytes, and the search for the "
     "members at an index."},
    {kLearnerFirst, "The leader's check that a learner has caught up, before it becomes a voter."},
    {kJointPhase,
     "The count of a majority in a joint phase, and the step that ends this phase: its condition "
     "and its members. Then the joint members that ReplaceVoters() makes."},
    {kReadId, "StartRead(): the ApplyMsg that answers a read."},
    {kReadFresh,
     "The wait of a read: the index that it chooses, and its conditions for an answer. Then "
     "StartRead(): the index in the ApplyMsg that answers the read."},
    {kReadConfirmed,
     "The leader's check that a majority has confirmed it since the read began, and the times that "
     "it notes for each reply."},
    {kReadSpeed,
     "The wait of a read: it must start a round of heartbeats at once, and wake up at each reply. "
     "Then the handling of replies to AppendEntries, which must wake it."},
    {kReadNoEntry, "StartRead(): its condition for appending an entry."},
};
// clang-format on

}  // namespace

std::string_view StepsThatCanBreak(const sim::Rule& rule) {
  const auto* const row =
      std::ranges::find(kSteps, rule.id, [](const StepRow& one) { return one.rule.id; });
  return row != std::end(kSteps) ? row->step : "";
}

}  // namespace tests::diagnosis
