// Part of Raftlab, under the MIT License (see LICENSE).
//
// State that a restart may have lost. The loss shows up later, in code that is correct, so every
// diagnosis ends with a look at the restarts of its suspects.

#include <algorithm>
#include <initializer_list>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {
namespace {

using namespace raft_rules;  // NOLINT(google-build-using-namespace): this file names many rules

// The state that a server must have restored to satisfy a rule. Applying entries needs the log, too.
enum class Needs : uint8_t { kNothing, kTermAndVote, kLog, kApplying };

Needs NeedsOf(const sim::Rule* rule) {
  if (rule == nullptr) return Needs::kApplying;
  const auto is_among = [rule](std::initializer_list<std::string_view> ids) {
    return std::ranges::count(ids, sim::WithoutCase(rule->id)) > 0;
  };
  if (is_among({kOneLeader.id, kLeadOwnTerm.id, kElection.id, kHardElection.id}))
    return Needs::kTermAndVote;
  if (is_among({kKeepEntries.id, kConflict.id, kUpToDate.id, kLeaderCompleteness.id,
                kLogMatching.id, kAppendOnly.id, kPreviousEntry.id, kNextIndex.id, kInstallKeeps.id,
                kInstallDiscards.id, kMessageFields.id})) {
    return Needs::kLog;
  }
  if (is_among({kAgreement.id, kCatchUp.id, kStartIndex.id, kApplyOrder.id, kApplyTerm.id,
                kSameEntry.id, kGivenCommands.id, kFollowerCommit.id, kCommitMajority.id,
                kCommitOwnTerm.id, kSnapshotOrder.id, kSnapshotContent.id, kInstallApplies.id})) {
    return Needs::kApplying;
  }
  return Needs::kNothing;
}

// False once the server has shown that it has the state again.
bool MayLackState(const Life& life, Needs needs) {
  const Restart& restart = life.restart;
  if (life.is_first || needs == Needs::kNothing) return false;
  if (needs == Needs::kTermAndVote) return life.term <= restart.term;
  const bool leads_with_boot_snapshot =
      life.office.term > 0 && restart.snapshot > 0 && life.compacted <= restart.snapshot;
  if (leads_with_boot_snapshot) return true;
  if (restart.log_end.index == 0 || life.applied.value() > restart.log_end.index) return false;
  return needs == Needs::kApplying || !restart.has_log_again;
}

std::vector<NodeId> SuspectsOf(const FailureState& failure_state, const Diagnosis& found) {
  if (found.servers.empty()) return failure_state.Running();
  std::vector<NodeId> suspects;
  for (const NodeId node : found.servers) {
    if (node < failure_state.servers.first || node >= failure_state.servers.end())
      continue;  // a client
    suspects.push_back(node);
    // A snapshot that its sender has not restored fails on the receiver.
    const Life& life = failure_state.recent[node];
    const bool is_installing =
        life.heard.rpc == Rpc::kSnapshot || life.installed.value() > life.applied.value();
    if (is_installing && life.heard.at != kNotYet) suspects.push_back(life.heard.leader);
  }
  return suspects;
}

std::string DescribeRestart(NodeId node, const Life& life) {
  const Restart& restart = life.restart;
  std::string text = absl::StrFormat("n%d restarted at %s", node, At(life.booted));
  if (restart.snapshot != 0) text += ", from a snapshot";
  if (restart.snapshot > 0) absl::StrAppend(&text, " through index ", *restart.snapshot);
  if (!restart.sign_of_loss.empty()) absl::StrAppend(&text, ", and then ", restart.sign_of_loss);
  return text + ".";
}

}  // namespace

void RecentHistory::Holds(NodeId node, Position entry) {
  if (IsBehind(lives_[node].log_end, entry)) lives_[node].log_end = entry;
}

void RecentHistory::NoteLoss(NodeId node, const char* sign, Position entry) {
  Restart& restart = lives_[node].restart;
  if (restart.log_end.index == 0 || restart.has_log_again || !restart.sign_of_loss.empty()) return;
  restart.sign_of_loss = absl::StrCat(sign, " ", InWords(entry));
}

void RecentHistory::NoteLogInReply(const SeenCall& call) {
  Life& life = lives_[call.to];
  const Position before = life.restart.log_end;
  if (IsElection(call.rpc) && call.reply.yes && IsBehind(call.position, before)) {
    NoteLoss(call.to, "supported a candidate whose log ends at", call.position);
  }
  if (call.reply.term > call.term) return;
  if (call.rpc == Rpc::kSnapshot) Holds(call.to, call.position);
  if (call.rpc != Rpc::kAppend) return;
  if (call.reply.yes) {
    const Position end{.index = call.through, .term = call.last_term};
    Holds(call.to, end);
    if (!IsBehind(end, before)) life.restart.has_log_again = true;
    return;
  }
  // An entry of another term may be in conflict, and a follower may refuse an index inside its snapshot.
  const bool had_entry = call.position.term == before.term && call.position.index <= before.index;
  if (had_entry && call.position.index >= life.compacted) {
    NoteLoss(call.to, "rejected an AppendEntries whose previous entry is", call.position);
  }
}

void AddRestart(const FailureState& failure_state, const sim::Rule* rule, Diagnosis* found) {
  const Needs needs = NeedsOf(rule);
  const auto shows_loss = [&](NodeId node) {
    const Restart& restart = failure_state.recent[node].restart;
    return !restart.sign_of_loss.empty() && !restart.has_log_again;
  };
  std::vector<NodeId> suspects = SuspectsOf(failure_state, *found);
  const NodeId main_suspect = found->servers.empty() ? sim::kJudge : found->servers.front();
  // A voter that has lost its log makes another server violate a rule.
  std::ranges::copy_if(failure_state.Running(), std::back_inserter(suspects), shows_loss);
  std::erase_if(suspects,
                [&](NodeId node) { return !MayLackState(failure_state.recent[node], needs); });
  if (suspects.empty()) return;
  std::stable_partition(suspects.begin(), suspects.end(), shows_loss);
  const NodeId node = suspects.front();
  const std::string restart = DescribeRestart(node, failure_state.recent[node]);
  if (shows_loss(node) || node == main_suspect)
    found->marks.push_back({node, sim::EventMark::On::kRestart});
  if (!shows_loss(node)) {
    if (found->seen.empty()) found->summary = "";  // the restart is only an event of the story
    return found->seen.push_back(restart);
  }
  found->summary.reset();
  found->seen.insert(found->seen.begin(), restart);
  std::stable_partition(found->servers.begin(), found->servers.end(),
                        [node](NodeId it) { return it == node; });
  // One server's loss does not excuse the crash of another.
  const bool is_crash_of_another = rule == nullptr && node != main_suspect;
  if (!is_crash_of_another && !failure_state.has_service) found->step = guesses::kLostState.Text();
}

}  // namespace tests::diagnosis
