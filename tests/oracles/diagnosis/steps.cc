// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts behind a broken rule, from the message that the failing server was sending and from its past.

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;
using namespace raft_rules;  // NOLINT(google-build-using-namespace): this file names many rules

// The message that the server was sending when the run failed, if any.
std::optional<LastMessage> LastMessageOf(const FailureState& failure_state,
                                         std::optional<NodeId> node) {
  const LastMessage& traced = failure_state.recent.last_message();
  return traced.node == node && traced.at == failure_state.now ? std::optional(traced)
                                                               : std::nullopt;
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
Found FindRepeatedTerm(const FailureState& failure_state) {
  for (const NodeId node : failure_state.Running()) {
    const Life& life = failure_state.recent[node];
    if (life.is_first || life.office.term == 0) continue;
    for (const Round& round : failure_state.recent.rounds()) {
      if (round.term < life.office.term || !HasTakenPart(round, node, life.booted)) continue;
      return Diagnosis{
          .seen = {StrFormat("n%d was in term %d before its restart, and led term %d after it.",
                             node, round.term, life.office.term)},
          .step = guesses::kLostState.Text(),
          .servers = {node},
          .marks = {{node, sim::EventMark::On::kRestart}}};
    }
  }
  return std::nullopt;
}

Found FindElectionInTermZero(const FailureState& failure_state) {
  for (const Round& round : failure_state.recent.rounds()) {
    if (round.term != 0 || round.led == kNotYet) continue;
    return Diagnosis{.seen = {StrFormat("n%d asked for votes in term 0.", round.candidate)},
                     .step = guesses::kEndlessElection.Text(),
                     .servers = {round.candidate}};
  }
  return std::nullopt;
}

// The judge knows a log only from messages, so a late request looks like a wrong log.
Found FindLateRequest(const sim::Rule& rule, const LastMessage& traced, const Life& life) {
  const bool is_about_log =
      rule.id == kAppendOnly.id || rule.id == kLogMatching.id || rule.id == kLeaderCompleteness.id;
  if (!is_about_log || traced.is_reply || IsElection(traced.rpc) ||
      life.heard.term <= life.office.term) {
    return std::nullopt;
  }
  return Diagnosis{
      .seen = {StrFormat(
          "An %s for term %d reached n%d at %s. After that, n%d sent this %s with an older term.",
          NameOf(life.heard.rpc), life.heard.term, traced.node, At(life.heard.at), traced.node,
          NameOf(traced.rpc))},
      .servers = {traced.node, life.heard.leader},
      .marks = {LastRequestTo(traced.node, life.heard.rpc, life.heard.at)}};
}

// The first delivery after a boot or an installed snapshot is out of order.
void AddStartOfApplying(NodeId node, const Life& life, Diagnosis* found) {
  const bool is_first_since_boot = !life.is_first && !life.last_applied_kind.has_value();
  if (is_first_since_boot && life.restart.was_compacting && life.restart.snapshot == 0) {
    found->seen = {
        StrFormat("n%d had taken or received a snapshot, but restarted without one.", node)};
    found->step = guesses::kSplitSave.Text();
  } else if (life.installed.value() > life.applied.value()) {
    found->step = guesses::kUndeliveredSnapshot.Text();
    found->marks = {LastRequestTo(node, Rpc::kSnapshot, life.installed.at())};
  } else if (is_first_since_boot) {
    found->step = guesses::kAppliedAtBoot.Text();
  }
}

// Either of two messages that are out of order may be the wrong one, so the report shows the code of both.
void AddPreviousApply(NodeId node, const Life& life, Diagnosis* found) {
  if (!life.last_applied_kind.has_value()) return;
  const bool is_snapshot = life.last_applied_kind == raft::ApplyMsg::Kind::kSnapshot;
  found->seen.push_back(StrFormat("Before that, n%d delivered %s index %d, at %s.", node,
                                  is_snapshot ? "a snapshot through" : "the entry at",
                                  life.applied.value(), At(life.applied.at())));
  found->traced_outputs.push_back(life.last_apply_output);
}

// A service has received wrong bytes for a snapshot that its server has installed.
void AddInstallation(NodeId node, const Life& life, Diagnosis* found) {
  if (life.installed.value() <= life.applied.value()) return;
  found->seen = {StrFormat("n%d received that snapshot in an InstallSnapshot.", node)};
  found->marks = {LastRequestTo(node, Rpc::kSnapshot, life.installed.at())};
}

// A follower has applied an index that no leader has called committed.
bool IsCommitOfFollower(const sim::Rule& rule, const Life& life,
                        const std::optional<LastMessage>& traced) {
  const bool is_about_commit =
      rule.id == kCommitMajority.id || rule.id == kCommitOwnTerm.id || rule.id == kVotersCommit.id;
  return is_about_commit && life.office.term < life.heard.term &&
         (!traced.has_value() || traced->is_reply);
}

}  // namespace

Found StepOfRule(const FailureState& failure_state, const sim::Rule& rule,
                 std::optional<NodeId> in_step) {
  if (rule.verdict == sim::Verdict::kSafety && rule.subject != sim::Rule::kAboutSaves) {
    if (Found found = FindRepeatedTerm(failure_state)) return found;
  }
  if (rule.id == kOneLeader.id || sim::WithoutCase(rule.id) == kMajorityVote.id ||
      rule.id == kLeadOwnTerm.id) {
    if (Found found = ExplainFalseLeader(failure_state)) return found;
    if (Found found = FindElectionInTermZero(failure_state)) return found;
    if (Found found = in_step.has_value() ? std::nullopt : ExplainMereClaim(failure_state))
      return found;
  }
  if (in_step.has_value() && !failure_state.members.has_value() &&
      (rule.id == kMajorityVote.id || rule.id == kPreVoteFirst.id)) {
    if (Found found = ExplainOldVotes(failure_state, *in_step, rule.id == kPreVoteFirst.id))
      return found;
  }
  if (rule.id == kBytes.id || rule.id == kIdleRpcs.id || rule.id == kCommandRpcs.id) {
    if (Found found = FindDoubledRequests(failure_state)) return found;
  }
  if (rule.id == kAppendOnly.id || rule.id == kUpToDate.id || rule.id == kKeepEntries.id ||
      rule.id == kLeaderCompleteness.id) {
    if (Found found = FindFalseLogEnd(failure_state, /*trusts_storing=*/false)) return found;
  }
  if (rule.id == kElectionRpcs.id || rule.id == kIdleRpcs.id) {
    if (Found found = FindHastyElections(failure_state)) return found;
  }
  if (rule.id == kRpcBudget.id) {
    if (Found found = FindFlood(failure_state)) return found;
  }
  Diagnosis found;
  if (rule.id == kRpcBudget.id || rule.id == kIdleRpcs.id || rule.id == kCommandRpcs.id ||
      rule.id == kElectionRpcs.id) {
    found = MostFrequentRpc(failure_state);
  }
  if (in_step.has_value()) {
    const Life& life = failure_state.recent[*in_step];
    const std::optional<LastMessage> traced = LastMessageOf(failure_state, in_step);
    if (Found late = traced.has_value() ? FindLateRequest(rule, *traced, life) : std::nullopt)
      return late;
    if (rule.id == kApplyOrder.id || sim::WithoutCase(rule.id) == kSnapshotOrder.id) {
      AddPreviousApply(*in_step, life, &found);
      if (!failure_state.has_service) AddStartOfApplying(*in_step, life, &found);
    }
    if (rule.id == kSnapshotContent.id) AddInstallation(*in_step, life, &found);
    if (IsCommitOfFollower(rule, life, traced)) found.step = sim::GuessFor(kFollowerCommit);
    found.servers = {*in_step};
    if (traced.has_value()) found.servers.push_back(traced->other);
  }
  if (failure_state.members.has_value() &&
      (rule.id == kPreVoteFirst.id || sim::WithoutCase(rule.id) == kMajorityVote.id)) {
    found.seen = {
        "The members can change in this test. The tests count the latest voters in the candidate's "
        "log."};
  }
  // The rules of other labs have diagnosers of their own.
  const bool is_of_raft = rule.id.starts_with("raft.");
  return is_of_raft || !found.empty() ? Found(found) : std::nullopt;
}

}  // namespace tests::diagnosis
