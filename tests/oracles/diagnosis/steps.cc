// Part of Raftlab, under the MIT License (see LICENSE).
//
// The step behind a broken rule, from the message that the failing server was sending and from its past.

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
using namespace raft_rules;  // NOLINT(google-build-using-namespace): this file names many rules

// The message that the server was sending when the run failed, if any.
std::optional<Act> ActOf(const Scene& scene, std::optional<NodeId> node) {
  const Act& act = scene.digest.last_act();
  return act.node == node && act.at == scene.now ? std::optional(act) : std::nullopt;
}

// True if the server has asked or answered in this election before `moment`.
bool HasTakenPart(const Round& round, NodeId node, Nanos moment) {
  if (round.rpc == Rpc::kPreVote) return false;
  if (round.candidate == node) return round.began < moment;
  const auto asked = round.asked.find(node);
  if (asked == round.asked.end()) return false;
  return asked->second.reply.yes && asked->second.replied < moment;
}

// A server that has lost its state counts the terms from the start. Its log then breaks rules that
// would blame correct handlers.
Found FindRepeatedTerm(const Scene& scene) {
  for (const NodeId node : scene.Running()) {
    const Life& life = scene.digest[node];
    if (life.is_first || life.office.term == 0) continue;
    for (const Round& round : scene.digest.rounds()) {
      if (round.term < life.office.term || !HasTakenPart(round, node, life.booted)) continue;
      Diagnosis found;
      found.seen = {
          StrFormat("n%d was already in term %d before its restart at %s. After the restart, it "
                    "led term %d, although each election needs a new term.",
                    node, round.term, At(life.booted), life.office.term)};
      found.step =
          "Check that each change of currentTerm is saved, and that the constructor restores it "
          "before anything runs.";
      found.servers = {node};
      return found;
    }
  }
  return std::nullopt;
}

Found FindElectionInTermZero(const Scene& scene) {
  for (const Round& round : scene.digest.rounds()) {
    if (round.term != 0 || round.led == kNotYet) continue;
    return Diagnosis{
        .seen = {StrFormat("n%d asked for votes in term 0.", round.candidate)},
        .step = StrFormat("Check that n%d increments currentTerm when it starts an election.",
                          round.candidate),
        .servers = {round.candidate}};
  }
  return std::nullopt;
}

// A follower that takes a read may append an entry for it, or answer it.
Found FindReadOfFollower(const Scene& scene) {
  for (const NodeId node : scene.Running()) {
    const Nanos at = scene.digest[node].read_as_follower;
    if (at == kNotYet) continue;
    return Diagnosis{
        .seen = {StrFormat(
            "At %s, StartRead() on n%d returned true, though another server was the leader.",
            At(at), node)},
        .step = StrFormat("Check that StartRead() on n%d tests whether this server is the leader.",
                          node),
        .servers = {node}};
  }
  return std::nullopt;
}

// The judge knows a log only from messages, so a late request looks like a wrong log.
Found FindLateRequest(const sim::Rule& rule, const Act& act, const Life& life) {
  const bool is_about_log =
      rule.id == kAppendOnly.id || rule.id == kLogMatching.id || rule.id == kLeaderCompleteness.id;
  if (!is_about_log || act.is_reply || IsElection(act.rpc) || life.heard.term <= life.office.term) {
    return std::nullopt;
  }
  return Diagnosis{
      .seen = {StrFormat(
          "An %s for term %d reached n%d at %s. After that, n%d sent this %s with an older term.",
          NameOf(life.heard.rpc), life.heard.term, act.node, At(life.heard.at), act.node,
          NameOf(act.rpc))},
      .step =
          "Check that the leader reads its role, currentTerm and the log under one lock when it "
          "builds a request, and that a newer term makes it a follower.",
      .servers = {act.node, life.heard.leader}};
}

std::string StepOfApply(const sim::Rule& rule, NodeId node, const Life& life) {
  const bool is_first_after_boot = !life.is_first && !life.last_applied_kind.has_value();
  if ((rule.id == kApplyOrder.id || sim::WithoutCase(rule.id) == kSnapshotOrder.id) &&
      is_first_after_boot && life.installed.value() == 0) {
    return StrFormat("Check that n%d sets lastApplied to its snapshot's index at startup.%s", node,
                     life.compacted > 0
                         ? ""
                         : " Its disk had no snapshot: a shortened log must be saved with one.");
  }
  if (rule.id == kApplyOrder.id && life.installed.value() > 0 &&
      life.installed.value() >= life.applied.value()) {
    return StrFormat(
        "Check that the applier of n%d delivers an installed snapshot before later entries, and "
        "then sets lastApplied to its index.",
        node);
  }
  return "";
}

// Either of two messages that are out of order may be the wrong one, so the report shows the code of both.
void AddPreviousApply(const sim::Rule& rule, NodeId node, const Life& life, Diagnosis* found) {
  const bool is_about_order =
      rule.id == kApplyOrder.id || sim::WithoutCase(rule.id) == kSnapshotOrder.id;
  if (!is_about_order || !life.last_applied_kind.has_value()) return;
  const bool is_snapshot = life.last_applied_kind == raft::ApplyMsg::Kind::kSnapshot;
  found->seen.push_back(StrFormat("Before that, n%d delivered %s index %d, at %s.", node,
                                  is_snapshot ? "a snapshot through" : "the entry at",
                                  life.applied.value(), At(life.applied.at())));
  found->acts.push_back(life.last_apply_act);
}

// A follower has applied an index that no leader has called committed.
bool IsCommitOfFollower(const sim::Rule& rule, const Life& life, const std::optional<Act>& act) {
  const bool is_about_commit =
      rule.id == kCommitMajority.id || rule.id == kCommitOwnTerm.id || rule.id == kVotersCommit.id;
  return is_about_commit && life.office.term < life.heard.term &&
         (!act.has_value() || act->is_reply);
}

// The hint of a rule names the usual RPC. The judge may have seen the mistake in another one.
std::string WithRpcOf(const std::optional<Act>& act, std::string_view hint) {
  const auto names = [hint](Rpc rpc) { return hint.find(NameOf(rpc)) != std::string_view::npos; };
  if (!act.has_value() || names(act->rpc) || !(names(Rpc::kAppend) || names(Rpc::kVote)))
    return std::string(hint);
  const char* const rpc = NameOf(act->rpc);
  if (act->is_reply) return StrFormat("%s Also check the %s handler.", hint, rpc);
  return StrFormat("%s Also check %s of this %s.", hint,
                   IsElection(act->rpc) ? "lastLogIndex and lastLogTerm" : "the fields", rpc);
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
  if (life->installed.value() > 0)
    return step + " Also check how the InstallSnapshot handler changes the log.";
  if (life->compacted == 0) return step;
  return step + " Each use of the log must subtract the snapshot's index.";
}

}  // namespace

Found StepOfRule(const Scene& scene, const sim::Rule& rule, std::optional<NodeId> in_step) {
  if (rule.verdict == sim::Verdict::kSafety && rule.subject != sim::Rule::kAboutSaves) {
    if (Found found = FindRepeatedTerm(scene)) return found;
  }
  if (rule.id == kOneLeader.id || sim::WithoutCase(rule.id) == kMajorityVote.id ||
      rule.id == kLeadOwnTerm.id) {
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
  if (rule.id == kElectionRpcs.id || rule.id == kIdleRpcs.id) {
    if (Found found = FindHastyElections(scene)) return found;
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
    const Life& life = scene.digest[*in_step];
    const std::optional<Act> act = ActOf(scene, in_step);
    if (act.has_value() && sim::WithoutCase(rule.id) == kOneVote.id)
      return ExplainSecondVote(scene, *act);
    if (Found late = act.has_value() ? FindLateRequest(rule, *act, life) : std::nullopt)
      return late;
    if (rule.id == kNewestTerm.id && act.has_value() && act->is_reply) {
      found.step = StrFormat(
          "Check that every return path of the %s handler on n%d puts currentTerm into the reply, "
          "and that currentTerm never decreases.",
          NameOf(act->rpc), *in_step);
    }
    AddPreviousApply(rule, *in_step, life, &found);
    if (IsCommitOfFollower(rule, life, act)) found.step = kFollowerCommit.where;
    if (found.step.empty()) found.step = StepOfApply(rule, *in_step, life);
    found.servers = {*in_step};
    if (act.has_value()) found.servers.push_back(act->other);
  }
  if (found.step.empty() && scene.members.has_value() &&
      (rule.id == kPreVoteFirst.id || sim::WithoutCase(rule.id) == kMajorityVote.id)) {
    found.seen = {
        "The members can change in this test. The tests count the latest voters in the candidate's "
        "log."};
    found.step =
        "Check how you find the latest members in the log and the snapshot, and what makes a "
        "majority of their voters. Then check how replies are counted.";
  }
  if (rule.id == kApplyOrder.id && scene.has_service && !found.step.empty()) {
    found.step += " If the service itself sends to the apply channel, look there first.";
  }
  // A leader's request only reveals a wrong election. The mistake came before that request.
  if (found.step.empty() && rule.id == kMajorityVote.id) found.step = rule.where;
  if (found.step.empty()) found.step = WithRpcOf(ActOf(scene, in_step), rule.where);
  if (found.step.empty()) return std::nullopt;
  // Without a server in its step, the rule is about the leader's answers.
  const std::optional<NodeId> suspect = in_step.has_value() ? in_step : scene.Leader();
  found.step =
      WithSnapshots(found.step, rule, suspect.has_value() ? &scene.digest[*suspect] : nullptr);
  return found;
}

}  // namespace tests::diagnosis
