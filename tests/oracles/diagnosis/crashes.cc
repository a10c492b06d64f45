// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the messages say about a server that has crashed. A report for a student also has the origin of the
// bad value (sim/world/value_origin.h), but a grader's report has only this.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// The recent calls of the last leader that the server has heard. Null if the digest has none.
const Lane* LaneTo(const Scene& scene, NodeId node) {
  const Heard& heard = scene.digest[node].heard;
  if (heard.at == kNotYet) return nullptr;
  const auto& lanes = scene.digest[heard.leader].office.lanes;
  const auto lane = lanes.find(node);
  return lane == lanes.end() ? nullptr : &lane->second;
}

// The last request of this kind that the server has not answered, or null.
const SeenCall* OpenRequestOf(const Scene& scene, NodeId node, Rpc rpc) {
  const Lane* const lane = LaneTo(scene, node);
  const Streak& open = scene.digest[node].unanswered[static_cast<size_t>(rpc)];
  if (lane == nullptr || open.times == 0) return nullptr;
  for (const SeenCall& call : Backwards(lane->calls)) {
    if (call.rpc == rpc && call.arrived == open.last) return &call;
  }
  return nullptr;
}

// A leader computes nextIndex from a reply, but may use it only at its next heartbeat.
const SeenCall* UnusedRejectionOf(const Life& life) {
  if (life.office.term != life.term) return nullptr;
  for (const auto& [follower, lane] : life.office.lanes) {
    const auto last = std::ranges::max_element(lane.calls, {}, &SeenCall::returned);
    if (last->returned >= lane.calls.back().sent && !last->refusal.empty()) return &*last;
  }
  return nullptr;
}

}  // namespace

Found StepBeforeStop(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  Diagnosis found{.servers = {node}, .summary = ""};
  // A crash discards the outputs of its step, so the handler may have returned already.
  if (const SeenCall* const call = OpenRequestOf(scene, node, Rpc::kAppend)) {
    found.seen.push_back(
        StrFormat("n%d had not yet replied to an AppendEntries with prevLogIndex %d.", node,
                  call->position.index));
  }
  if (const SeenCall* const call = OpenRequestOf(scene, node, Rpc::kSnapshot)) {
    found.seen.push_back(StrFormat(
        "n%d had not yet replied to an InstallSnapshot through index %d.", node, call->through));
  }
  if (const SeenCall* const call = UnusedRejectionOf(life)) {
    found.seen.push_back(StrFormat(
        "At %s, the leader n%d learned that n%d had rejected prevLogIndex %d with prevLogTerm %d.",
        At(call->returned), node, call->to, call->position.index, call->sent_prev_log_term));
    if (call->has_term_at_index_zero()) {
      found.seen.back() += " No log has a term at index 0.";
      found.step = guesses::kWrongPreviousTerm.Text();
    }
  }
  if (const int64_t snapshot = std::max(life.compacted, life.installed.value()); snapshot > 0) {
    found.seen.push_back(StrFormat("n%d has a snapshot through index %d.", node, snapshot));
    found.summary = found.seen.back();
  }
  const bool has_applied_nothing = !life.last_applied_kind.has_value() && life.heard.at == kNotYet;
  if (!life.is_first && life.restart.snapshot > 0 && has_applied_nothing)
    found.step = guesses::kStateAtBoot.Text();
  return found.seen.empty() ? std::nullopt : Found(found);
}

}  // namespace tests::diagnosis
