// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the messages say about a server that has crashed. A report for a student also has the origin of the
// bad value (report/story/value_origin.h), but a grader's report has only this.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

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

Found StepBeforeStop(const FailureState& failure_state, NodeId node) {
  const Life& life = failure_state.recent[node];
  Diagnosis found{.servers = {node}};
  if (const int64_t snapshot = std::max(life.compacted, life.installed.value()); snapshot > 0)
    found.seen = {StrFormat("n%d has a snapshot through index %d.", node, snapshot)};
  if (const SeenCall* const call = UnusedRejectionOf(life)) {
    if (found.seen.empty()) found.summary = "";  // the story has that reply as an event
    found.seen.push_back(StrFormat("n%d had just rejected its prevLogIndex %d with prevLogTerm %d.",
                                   call->to, call->position.index, call->sent_prev_log_term));
    if (call->has_term_at_index_zero()) found.step = guesses::kWrongPreviousTerm.Text();
  }
  const bool has_applied_nothing = !life.last_applied_kind.has_value() && life.heard.at == kNotYet;
  if (!life.is_first && life.restart.snapshot > 0 && has_applied_nothing)
    found.step = guesses::kStateAtBoot.Text();
  return found.seen.empty() ? std::nullopt : Found(found);
}

}  // namespace tests::diagnosis
