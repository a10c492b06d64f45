// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps of the protocol that can break each rule. A rule whose breach shows long after its cause,
// such as raft.same-entry, names all steps that can lead to it.

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
using namespace raft_rules;  // NOLINT(google-build-using-namespace): the table names most of them

struct StepRow {
  const sim::Rule& rule;
  std::string_view step;
};

// clang-format off
constexpr StepRow kSteps[] = {
    {kOneLeader, "The count of votes in the handling of replies to RequestVote. Then the handler of RequestVote, which grants one vote in a term."},
    {kMajorityVote, "The handling of replies to RequestVote: which replies it counts, and how many make a majority. Each election must begin a new count."},
    {kLeadOwnTerm, "The leader's loop and the making of its requests: the role and the term must be read under one lock. A newer term must end the role of leader."},
    {kOneVote, "The handler of RequestVote, which checks and sets votedFor. A candidate must set it, too, and only a newer term may clear it."},
    {kTimerReset, "The handler of AppendEntries: it makes the server a follower and restarts the election timer, before it looks at the log."},
    {kVoteResetsTimer, "The handler of RequestVote: a granted vote restarts the election timer."},
    {kTimerRuns, "The handlers of the refused requests: they must not restart the election timer. Then the timer itself, which must also expire for a candidate."},
    {kNewTermTimer, "The handler of RequestVote, and the adoption of a newer term: neither may restart the timer of a follower that refuses."},
    {kStartAppends, "Start(), and the appending of its entry."},
    {kStartIndex, "The index that Start() returns, and the appending of its entry."},
    {kApplyTerm, "The making of an ApplyMsg: its field term."},
    {kGivenCommands, "The way of a command: the entry that Start() appends, the follower's storing of entries, and the kind and data of the ApplyMsg."},
    {kCommitMajority, "The leader's commit rule, and the matchIndex that it reads. A reply to AppendEntries moves matchIndex, and each new leader resets it."},
    {kCommitOwnTerm, "The leader's commit rule: its check of the entry's term."},
    {kFollowerCommit, "The follower's new commit index, in the handler of AppendEntries."},
    {kPreviousEntry, "The handler of AppendEntries: its check of the previous entry."},
    {kUpToDate, "The voter's comparison of the two logs."},
    {kConflict, "The handler of AppendEntries: its storing of entries, which must cut the log at a conflict."},
    {kApplySoon, "The wake-up of the fiber that applies entries, after each new commit index of a leader or a follower."},
    {kApplyEach, "The wake-up of the fiber that applies entries, after each new commit index of a leader or a follower."},
    {kFastBackup, "The leader's choice of nextIndex after a refusal, and the hint that the follower puts into the refusal."},
    {kBytes, "The leader's nextIndex after a successful AppendEntries, and its choice of the entries to send."},
    {kBytesAfterElection, "The moment at which a server becomes leader: the first value of nextIndex."},
    {kNewestTerm, "The handling of the request or reply that brought the newer term: the server must adopt that term, and become a follower."},
    {kLogMatching, "The handler of AppendEntries: its check of the previous entry, and its storing of entries. Then the leader's request: its entries must follow prevLogIndex and prevLogTerm."},
    {kLeaderCompleteness, "The voter's comparison of the two logs, and the last index and term that a candidate sends. Then each place that removes entries."},
    {kAppendOnly, "The leader's request: prevLogIndex, prevLogTerm and the entries. Then each place where a leader changes its log."},
    {kSnapshotContent, "The way of a snapshot: its saving in Snapshot() and in the handler of InstallSnapshot, its sending, and its delivery to the service. Index and bytes must stay together."},
    {kSaveVote, "The handler of RequestVote, which must save votedFor before it returns. Then the saved state, and its reading at boot."},
    {kSnapshotOrder, "The handler of InstallSnapshot, which must ignore an old snapshot. Then the delivery of a snapshot to the service."},
    {kInstallDiscards, "The handler of InstallSnapshot: its decision to keep or discard the log."},
    {kInstallKeeps, "The handler of InstallSnapshot: its decision to keep or discard the log."},
    {kInstallApplies, "The handler of InstallSnapshot: it must move the commit index, and wake the fiber that applies entries."},
    {kInstallResetsTimer, "The handler of InstallSnapshot: it restarts the election timer, before it looks at the snapshot."},
    {kLogSize, "Snapshot(): it must remove the covered entries from the log, and save the shorter log."},
    {kFewInstalls, "The leader's choice between InstallSnapshot and AppendEntries, and its nextIndex after a reply."},
    {kFreeMemory, "The removal of entries from the log in Snapshot()."},
    {kPreVoteFirst, "The handling of replies to PreVote: which replies it counts. Each round must begin a new count, and the election timer must start a round first."},
    {kPreVoteKeepsTerm, "The handler of PreVote."},
    {kPreVoteTimer, "The handler of PreVote: it must not restart the election timer."},
    {kStepDown, "The leader's check that a majority still answers it, and the loop that makes this check."},
    {kNoLonelyTerm, "The election timer, which must start a round of PreVote first. Then the count of the replies to PreVote."},
    {kVoteNow, "The election that the handler of TimeoutNow starts, and the RPC that each kind of election sends."},
    {kTransferLogFirst, "The leader's condition for sending TimeoutNow."},
    {kTransferNoCommand, "The check for a transfer in Start(), and the time for which a transfer lasts."},
    {kTransferEnds, "The time for which a transfer lasts, and the check for a transfer in Start()."},
    {kOneVoter, "ChangeMembers() or ReplaceVoters(): the new members that it puts into the entry."},
    {kOneChange, "ChangeMembers() and ReplaceVoters(): their check that the last change is committed."},
    {kOwnTermFirst, "ChangeMembers() and ReplaceVoters(): their check for a committed entry of the leader's term."},
    {kVotersCommit, "The count of a majority among the voters, and the search for the latest members in the log."},
    {kSnapshotMembers, "Snapshot(): the members that it puts before the service's bytes, and the search for the members at an index."},
    {kLearnerFirst, "The leader's check that a learner has caught up, before it becomes a voter."},
    {kJointPhase, "The count of a majority in a joint phase, and the step that ends this phase: its condition and its members."},
    {kReadId, "StartRead(): the ApplyMsg that answers a read."},
    {kReadFresh, "The leader's choice of the index for a read, and its conditions for an answer."},
    {kReadConfirmed, "The leader's check that a majority has confirmed it since the read began, and the times that it notes for each reply."},
    {kReadSpeed, "A read must start a round of heartbeats at once, and each reply must wake the waiting read."},
    {kReadNoEntry, "StartRead(): its condition for appending an entry."},
};
// clang-format on

// The message that the server was sending when the run failed, if any.
std::optional<Act> ActOf(const Scene& scene, std::optional<NodeId> node) {
  const Act& act = scene.journal.last_act();
  return act.node == node && act.at == scene.now ? std::optional(act) : std::nullopt;
}

Diagnosis MostFrequentRpc(const Scene& scene) {
  const auto& calls = scene.journal.calls();
  const auto* const most = std::ranges::max_element(calls);
  const auto rpc = static_cast<Rpc>(most - calls.begin());
  if (*most == 0) return {};
  return {
      .seen = {StrFormat("The most frequent RPC of the run is %s, with %d calls.", NameOf(rpc),
                         *most)},
      .step =
          rpc == Rpc::kAppend ? "The pause in the leader's loop of heartbeats, and each reply to "
                                "AppendEntries that causes another request at once."
          : rpc <= Rpc::kVoteNow
              ? StrFormat("The election timer, which each election must restart, and each place "
                          "that sends %s again.",
                          NameOf(rpc))
              : StrFormat("Each place that sends %s, and the handling of its reply.", NameOf(rpc))};
}

std::string StepOfTerms(const sim::Rule& rule, const Act& act, const Life& life) {
  const std::string handler = StrFormat("The handler of %s on n%d", NameOf(act.rpc), act.node);
  if (rule.id == kOldTerm.id) return handler + ": its check for a request of an older term.";
  if (rule.id == kNewestTerm.id) {
    return handler +
           ", and the adoption of a newer term: the reply carries the newest term that the server "
           "has seen.";
  }
  if (rule.id == kLoyalty.id) {
    return handler +
           ": its check for a current leader. Each request of the leader must note the time for "
           "this check.";
  }
  if (rule.id == kUpToDate.id) return handler + ": its comparison of the two logs.";
  if (rule.id != kSaveTerm.id) return "";
  const std::string boot =
      life.is_first
          ? ""
          : StrFormat(" n%d has restarted, so also the reading of the saved state at boot.",
                      act.node);
  if (act.is_reply)
    return StrFormat("The adoption of a newer term on n%d: it must save the term.%s", act.node,
                     boot);
  return StrFormat(
      "The start of an election on n%d: it must save the new term before it asks for votes.%s",
      act.node, boot);
}

std::string StepOfApply(const sim::Rule& rule, NodeId node, const Life& life) {
  const bool is_first_after_boot = !life.is_first && !life.last_applied_kind.has_value();
  if ((rule.id == kApplyOrder.id || rule.id == kSnapshotOrder.id) && is_first_after_boot &&
      life.installed.value() == 0) {
    return StrFormat(
        "The boot of n%d, which sets the last applied index from its snapshot. This is its first "
        "ApplyMsg after a restart.",
        node);
  }
  if (rule.id == kApplyOrder.id && life.installed.value() > 0 &&
      life.installed.value() >= life.applied.value()) {
    return StrFormat(
        "The delivery of an installed snapshot to the service of n%d, and the last applied index "
        "after it.",
        node);
  }
  if (rule.id == kApplyOrder.id) {
    return StrFormat(
        "The fiber of n%d that applies entries: its choice of the next entry, and the index in the "
        "ApplyMsg.",
        node);
  }
  if (rule.id == kSameEntry.id) {
    return "The storing of entries in the handler of AppendEntries, which must replace conflicting "
           "ones. Then the entry that the applier takes for an index.";
  }
  return "";
}

std::string StepOfLogs(const sim::Rule& rule, const std::optional<Act>& act, const Life& life) {
  const char* const boot =
      life.is_first
          ? ""
          : " The server has restarted, so also its saves of the log, and their reading at boot.";
  const char* const snapshots = life.compacted > 0 || life.installed.value() > 0
                                    ? " It has a snapshot, so also the cutting of its log."
                                    : "";
  if (rule.id == kSaveEntries.id) {
    return act.has_value() && act->is_reply
               ? "The handler of AppendEntries: it must notice each change of the log, and save it "
                 "before it returns."
               : "The appending of an entry on the leader: it must save the log.";
  }
  if (rule.id != kKeepEntries.id || !act.has_value()) return "";
  return absl::StrCat(act->is_reply
                          ? "The handler of AppendEntries: its check of the previous entry, and "
                            "its storing of entries."
                          : "The last index and term in the request for votes. If they are right, "
                            "the storing of entries in the handler of AppendEntries.",
                      boot, snapshots);
}

}  // namespace

Found StepOfRule(const Scene& scene, const sim::Rule& rule, std::optional<NodeId> in_step) {
  if (rule.id == kOneLeader.id || rule.id == kMajorityVote.id || rule.id == kLeadOwnTerm.id) {
    if (Found found = ExplainFalseLeader(scene)) return found;
  }
  Diagnosis found;
  if (rule.id == kRpcBudget.id || rule.id == kIdleRpcs.id || rule.id == kCommandRpcs.id ||
      rule.id == kElectionRpcs.id) {
    found = MostFrequentRpc(scene);
  }
  if (in_step.has_value()) {
    const Life& life = scene.journal[*in_step];
    const std::optional<Act> act = ActOf(scene, in_step);
    if (act.has_value() && rule.id == kOneVote.id) return ExplainSecondVote(scene, *act);
    if (act.has_value()) found.step = StepOfTerms(rule, *act, life);
    if (found.step.empty()) found.step = StepOfApply(rule, *in_step, life);
    if (found.step.empty()) found.step = StepOfLogs(rule, act, life);
    found.servers = {*in_step};
    if (act.has_value()) found.servers.push_back(act->other);
  }
  const auto* const row =
      std::ranges::find(kSteps, rule.id, [](const StepRow& one) { return one.rule.id; });
  if (found.step.empty() && row != std::end(kSteps)) found.step = row->step;
  return found.step.empty() ? std::nullopt : Found(found);
}

}  // namespace tests::diagnosis
