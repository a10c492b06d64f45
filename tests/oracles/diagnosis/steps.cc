// Part of Raftlab, under the MIT License (see LICENSE).
//
// The step behind a broken rule, from the message that the failing server was sending and from its past.

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
using namespace raft_rules;  // NOLINT(google-build-using-namespace): this file names many rules

// The message that the server was sending when the run failed, if any.
std::optional<Act> ActOf(const Scene& scene, std::optional<NodeId> node) {
  const Act& act = scene.journal.last_act();
  return act.node == node && act.at == scene.now ? std::optional(act) : std::nullopt;
}

// True if the server is handling a new snapshot, or has answered one within `span`.
bool HasJustInstalled(const Scene& scene, const Life& life, Nanos span) {
  const Streak& open = life.unanswered[static_cast<size_t>(Rpc::kSnapshot)];
  return (open.times > 0 && scene.now - open.last <= span) ||
         (life.installed.value() > 0 && scene.now - life.installed.at() <= span);
}

Found FindElectionInTermZero(const Scene& scene) {
  for (const Round& round : scene.journal.rounds()) {
    if (round.term != 0 || round.led == kNotYet) continue;
    return Diagnosis{
        .seen = {StrFormat("n%d has asked for votes in term 0.", round.candidate)},
        .step = StrFormat("The start of an election on n%d: it must increase the term.",
                          round.candidate),
        .servers = {round.candidate}};
  }
  return std::nullopt;
}

// A follower that takes a read may append an entry for it, or answer it.
Found FindReadOfFollower(const Scene& scene) {
  for (const NodeId node : scene.Running()) {
    const Nanos at = scene.journal[node].read_as_follower;
    if (at == kNotYet) continue;
    return Diagnosis{
        .seen = {StrFormat("At %s, StartRead() on n%d returned true, though another server led.",
                           At(at), node)},
        .step = StrFormat("StartRead() on n%d: its check that this server is the leader.", node),
        .servers = {node}};
  }
  return std::nullopt;
}

// The journal notes a leader's request only if it names the last term that the server has led.
Found FindOldTermInRequest(const sim::Rule& rule, const Act& act, const Life& life) {
  const bool is_about_term =
      rule.id == kLeadOwnTerm.id || rule.id == kOneLeader.id || rule.id == kSaveTerm.id;
  if (!is_about_term || act.is_reply || IsElection(act.rpc) || life.office.term != life.term ||
      life.term == 0)
    return std::nullopt;
  const auto lane = life.office.lanes.find(act.other);
  if (lane != life.office.lanes.end() && lane->second.calls.back().sent == act.at)
    return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d has acted as leader of term %d. But this %s names an older term.",
                         act.node, life.term, NameOf(act.rpc))},
      .step = StrFormat("The making of an %s on n%d: its field term.", NameOf(act.rpc), act.node),
      .servers = {act.node, act.other}};
}

// The judge knows a log only from messages, so a wrong field looks like a wrong log.
Found FindFalseRequest(const sim::Rule& rule, const Act& act, const Life& life) {
  const bool is_about_log =
      rule.id == kAppendOnly.id || rule.id == kLogMatching.id || rule.id == kLeaderCompleteness.id;
  if (!is_about_log || act.is_reply || IsElection(act.rpc)) return std::nullopt;
  if (life.heard.term > life.office.term) {
    const char* const heard = NameOf(life.heard.rpc);
    return Diagnosis{
        .seen = {StrFormat("An %s of term %d reached n%d at %s. But n%d still acts as leader of "
                           "term %d.",
                           heard, life.heard.term, act.node, At(life.heard.at), act.node,
                           life.office.term)},
        .step = StrFormat("The handler of %s on n%d: it must adopt the newer term, and become a "
                          "follower. Then the leader's loop, which must end with its term.",
                          heard, act.node),
        .servers = {act.node, life.heard.leader}};
  }
  if (act.rpc != Rpc::kSnapshot) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The InstallSnapshot that n%d is sending to n%d names this entry.",
                         act.node, act.other)},
      .step = StrFormat("The making of that request on n%d: lastIncludedIndex and lastIncludedTerm "
                        "must belong to the snapshot. Then the cutting of the log, and the handler "
                        "of InstallSnapshot, which both note this index and term.",
                        act.node),
      .servers = {act.node, act.other}};
}

std::string StepOfTerms(const Scene& scene, const sim::Rule& rule, const Act& act) {
  const Life& life = scene.journal[act.node];
  const std::string handler = StrFormat("The handler of %s on n%d", NameOf(act.rpc), act.node);
  if (rule.id == kOldTerm.id) return handler + ": its check for a request of an older term.";
  if (rule.id == kNewestTerm.id && scene.steady && act.rpc == Rpc::kVote) {
    return handler +
           ": it may ignore a newer term only while it hears a leader. Then the adoption of that "
           "term.";
  }
  if (rule.id == kNewestTerm.id) {
    return handler +
           ", and the adoption of a newer term: the reply carries the newest term that the server "
           "has seen.";
  }
  if (rule.id == kLoyalty.id) {
    return StrFormat(
        "%s: its check for a current leader. Then the handler of %s, which must note the time for "
        "this check.",
        handler, NameOf(life.heard.rpc));
  }
  if (rule.id == kUpToDate.id) return handler + ": its comparison of the two logs.";
  if (rule.id == kSaveVote.id && !life.is_first) {
    return StrFormat(
        "Each change of votedFor on n%d must be saved with its term: in the handler of "
        "RequestVote, at the start of an election, and with a newer term. Then the reading of the "
        "saved state at boot.",
        act.node);
  }
  if (rule.id == kPreVoteFirst.id &&
      scene.journal.calls()[static_cast<size_t>(Rpc::kPreVote)] == 0) {
    return StrFormat(
        "The start of a round of PreVote on n%d, and the election timer that calls it. No server "
        "has sent any PreVote.",
        act.node);
  }
  if (rule.id == kTransferLogFirst.id && act.other == act.node) {
    return StrFormat("TransferLeadership() on n%d: it must refuse the leader as its own successor.",
                     act.node);
  }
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
        "ApplyMsg after a restart.%s",
        node,
        life.compacted > 0 ? " Then Snapshot() and the handler of InstallSnapshot: they must "
                             "save the shortened log with the snapshot."
                           : " Its disk had no snapshot. If it has shortened its log, look at the "
                             "saving of the snapshot.");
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
        "ApplyMsg. Then its sending to the service: several fibers can overtake each other.",
        node);
  }
  if (rule.id == kSnapshotOrder.id && life.installed.value() == 0) {
    return StrFormat(
        "The fiber of n%d that applies entries: its choice between a snapshot and the next entry. "
        "No leader has sent this server a snapshot since its boot.",
        node);
  }
  return "";
}

// The server has applied or announced an index that it cannot know as committed.
Found ExplainEarlyCommit(const Scene& scene, const sim::Rule& rule, NodeId node) {
  const Life& life = scene.journal[node];
  const std::optional<Act> act = ActOf(scene, node);
  const bool sends = act.has_value() && !act->is_reply;
  const bool is_of_leader =
      rule.id == kCommitMajority.id || rule.id == kCommitOwnTerm.id || rule.id == kVotersCommit.id;
  if (!is_of_leader && rule.id != kFollowerCommit.id) return std::nullopt;
  Diagnosis found{.servers = {node}};
  if (!is_of_leader || (life.office.term < life.heard.term && !sends)) {
    // Each leaderCommit is checked when it is sent.
    if (is_of_leader) {
      found.seen = {StrFormat(
          "n%d is a follower. No leader has told it that this index is committed.", node)};
    }
    found.step = StepsThatCanBreak(kFollowerCommit);
    if (!HasJustInstalled(scene, life, kPrompt)) return found;
    found.seen.push_back(StrFormat("An InstallSnapshot had just reached n%d.", node));
    found.step =
        "The commit index that the handler of InstallSnapshot sets. Then the commit index in the "
        "handler of AppendEntries, and the fiber that applies entries.";
    return found;
  }
  if (rule.id != kCommitMajority.id) return std::nullopt;
  const bool has_sent_snapshot = std::ranges::any_of(
      life.office.lanes, [](const auto& lane) { return lane.second.last_snapshot.has_value(); });
  found.step = absl::StrCat(
      "The leader's commit rule, and the matchIndex that it reads. A reply to AppendEntries",
      has_sent_snapshot ? " or InstallSnapshot" : "",
      " moves matchIndex, and each new leader resets it. Then ",
      sends ? "the making of an AppendEntries: its leaderCommit."
            : "the fiber that applies entries: it must stop at the commit index.");
  return found;
}

// A leader is sending a members entry that breaks the rule of the joint phase.
std::string StepOfJointEntry(const Scene& scene, const sim::Rule& rule, const Act& act) {
  const auto& sent = scene.journal.members();
  if (rule.id != kJointPhase.id || act.is_reply || sent.empty()) return "";
  return sent.rbegin()->second.old_voters.empty()
             ? "The step that ends a joint phase: its condition and its members. Then the count of "
               "a majority in that phase, and the joint members that ReplaceVoters() makes."
             : "The joint members that ReplaceVoters() makes. Then the step that ends a joint "
               "phase, and the search for the latest members.";
}

std::string StepOfLogs(const sim::Rule& rule, const std::optional<Act>& act, const Life& life) {
  const char* const boot =
      life.is_first
          ? ""
          : " The server has restarted, so also its saves of the log, and their reading at boot.";

  if (rule.id == kSnapshotMembers.id && life.is_first && life.compacted == 0 &&
      life.installed.value() == 0) {
    return "The leader's choice between entries and a snapshot, and the nextIndex that it reads. "
           "This "
           "server has no snapshot.";
  }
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
                      boot);
}

// Snapshots give some rules further ways to break.
std::string WithSnapshots(const std::string& step, const sim::Rule& rule, const Life* life) {
  const auto is_among = [&rule](std::initializer_list<std::string_view> ids) {
    return std::ranges::count(ids, rule.id) > 0;
  };

  if (life == nullptr ||
      !is_among({kKeepEntries.id, kSaveEntries.id, kAppendOnly.id, kLogMatching.id, kSameEntry.id,
                 kGivenCommands.id, kStartIndex.id, kApplyTerm.id}))
    return step;
  if (life->installed.value() > 0) {
    return StrFormat(
        "The handler of InstallSnapshot, and its change of the log: the server got a snapshot at "
        "%s. Then the usual steps. %s",
        At(life->installed.at()), step);
  }
  if (life->compacted == 0) return step;
  return step +
         " The server has a snapshot, so also the cutting of its log, with the index and term that "
         "it keeps. Then the place of an index in the shorter log.";
}

}  // namespace

Found StepBeforeStop(const Scene& scene, NodeId node) {
  const Life& life = scene.journal[node];
  const bool has_just_installed = HasJustInstalled(scene, life, 10 * kMilli);
  Diagnosis found{.step = "The lines below.", .servers = {node}};
  for (const Rpc rpc : {Rpc::kSnapshot, Rpc::kAppend}) {
    const Streak& waiting = life.unanswered[static_cast<size_t>(rpc)];
    const bool is_open = waiting.times > 0 && scene.now - waiting.last <= kMilli;
    if (!is_open && !(rpc == Rpc::kSnapshot && has_just_installed)) continue;
    found.seen = {StrFormat("An %s had just reached n%d.", NameOf(rpc), node)};
    found.step = StrFormat(
        "The handler of %s, and the lines below. The handler may have left a log or a commit index "
        "that they cannot use.",
        NameOf(rpc));
    break;
  }
  for (const auto& [follower, lane] : life.office.lanes) {
    const auto is_new_refusal = [&scene](const Exchange& call) {
      return call.rpc == Rpc::kAppend && !call.reply.yes && call.returned == scene.now;
    };
    if (!found.seen.empty() || std::ranges::none_of(lane.calls, is_new_refusal)) continue;
    found.seen = {StrFormat("A refusal of n%d had just reached n%d.", follower, node)};
    found.step =
        "The lines below, and the leader's nextIndex after a refusal. Then the hint that the "
        "follower puts into the refusal: it may lie outside the leader's log.";
  }
  if (const int64_t snapshot = std::max(life.compacted, life.installed.value()); snapshot > 0) {
    found.seen.push_back(StrFormat("n%d has a snapshot through index %d.", node, snapshot));
    found.step +=
        " If they read the log, check for an index that the snapshot has replaced, and then the "
        "cutting of the log.";
    if (!life.is_first) {
      found.step +=
          " The server has restarted, so also its boot: the commit index and the last applied "
          "index must begin at the snapshot.";
    }
  }
  return found.seen.empty() ? std::nullopt : Found(found);
}

Found StepOfRule(const Scene& scene, const sim::Rule& rule, std::optional<NodeId> in_step) {
  if (rule.id == kOneLeader.id || rule.id == kMajorityVote.id || rule.id == kLeadOwnTerm.id) {
    if (Found found = ExplainFalseLeader(scene)) return found;
    if (Found found = FindElectionInTermZero(scene)) return found;
    if (Found found = in_step.has_value() ? std::nullopt : ExplainMereClaim(scene)) return found;
  }
  if (in_step.has_value() && !scene.members.has_value() &&
      (rule.id == kMajorityVote.id || rule.id == kPreVoteFirst.id)) {
    if (Found found = ExplainOldVotes(scene, *in_step, rule.id == kPreVoteFirst.id)) return found;
  }
  if (rule.id == kBytes.id || rule.id == kIdleRpcs.id || rule.id == kCommandRpcs.id) {
    if (Found found = FindDoubledRequests(scene)) return found;
  }
  if (rule.id == kSameEntry.id || rule.id == kLogMatching.id || rule.id == kReadFresh.id ||
      rule.id == kReadConfirmed.id) {
    if (Found found = FindReadOfFollower(scene)) return found;
  }
  if (rule.id == kAppendOnly.id || rule.id == kUpToDate.id || rule.id == kKeepEntries.id ||
      rule.id == kLeaderCompleteness.id) {
    if (Found found = FindFalseLogEnd(scene, /*trusts_storing=*/false)) return found;
  }
  if (rule.id == kRpcBudget.id) {
    if (Found found = FindFlood(scene)) return found;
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
    if (Found found = act.has_value() ? FindFalseRequest(rule, *act, life) : std::nullopt)
      return found;
    if (Found found = act.has_value() ? FindOldTermInRequest(rule, *act, life) : std::nullopt)
      return found;
    if (Found found = ExplainEarlyCommit(scene, rule, *in_step)) return found;
    if (act.has_value()) found.step = StepOfTerms(scene, rule, *act);
    if (act.has_value() && found.step.empty()) found.step = StepOfJointEntry(scene, rule, *act);
    if (found.step.empty()) found.step = StepOfApply(rule, *in_step, life);
    if (found.step.empty()) found.step = StepOfLogs(rule, act, life);
    found.servers = {*in_step};
    if (act.has_value()) found.servers.push_back(act->other);
  }
  if (found.step.empty() && scene.members.has_value() &&
      (rule.id == kPreVoteFirst.id || rule.id == kMajorityVote.id)) {
    found.seen = {
        "The members can change in this test. The judge counts the latest voters in the "
        "candidate's log."};
    found.step =
        "The search for the latest members in the log and the snapshot, and the majority among "
        "their voters. Then the count of the replies.";
  }
  if (rule.id == kApplyOrder.id && scene.has_service && !found.step.empty()) {
    found.step += " If the service itself sends to the apply channel, look there first.";
  }
  if (found.step.empty()) found.step = StepsThatCanBreak(rule);
  if (found.step.empty()) return std::nullopt;
  // Without a server in its step, the rule is about the leader's answers.
  const std::optional<NodeId> suspect = in_step.has_value() ? in_step : scene.Leader();
  found.step =
      WithSnapshots(found.step, rule, suspect.has_value() ? &scene.journal[*suspect] : nullptr);
  if (rule.id == kSaveTerm.id || rule.id == kSaveVote.id || rule.id == kSaveEntries.id) {
    found.step +=
        " If the save is there, look for any other function that changes the state without the "
        "lock. Also check the function that saves.";
  }
  return found;
}

}  // namespace tests::diagnosis
