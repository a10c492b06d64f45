// Part of Raftlab, under the MIT License (see LICENSE).
//
// The step behind too many calls or bytes.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

// The log has far more entries than the test has asked for.
Found FindOwnEntries(const FailureState& failure_state) {
  constexpr int64_t kManyEntries = 500;
  const int64_t applied = failure_state.LastApplied();
  if (failure_state.has_service || applied - failure_state.recent.commands() < kManyEntries)
    return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The log has %d entries, but leaders accepted only %d from the test.",
                         applied, failure_state.recent.commands())}};
}

// A leader that goes on sending entries after the follower's yes.
Found FindResentEntries(const FailureState& failure_state) {
  const std::optional<NodeId> leader = failure_state.Leader();
  if (!leader.has_value()) return std::nullopt;
  for (const auto& [follower, lane] : failure_state.recent[*leader].office.lanes) {
    const Rise& stored = lane.stored;
    const auto is_resent = [&stored](const SeenCall& call) {
      return call.rpc == Rpc::kAppend && call.sent > stored.at() &&
             call.position.index < std::min(call.through, stored.value());
    };
    if (lane.calls.size() < 2 || !std::ranges::all_of(lane.calls, is_resent)) continue;
    return Diagnosis{.seen = {StrFormat(
                         "n%d has acknowledged index %d. But n%d still sends it the entries after "
                         "index %d.",
                         follower, stored.value(), *leader, lane.calls.back().position.index)},
                     .step = guesses::kIgnoredSuccess.Text(),
                     .servers = {*leader, follower},
                     .marks = {LastReplyTo(*leader, Rpc::kAppend, stored.at())}};
  }
  return std::nullopt;
}

}  // namespace

Diagnosis MostFrequentRpc(const FailureState& failure_state) {
  const auto& calls = failure_state.recent.calls();
  const auto* const most = std::ranges::max_element(calls);
  const auto rpc = static_cast<Rpc>(most - calls.begin());
  if (*most == 0) return {};
  return {.seen = {StrFormat("The most frequent RPC of the run is %s, with %d calls.", NameOf(rpc),
                             *most)}};
}

// A leader that sends all its last requests to a follower in equal pairs.
Found FindDoubledRequests(const FailureState& failure_state) {
  constexpr size_t kFewestCalls = 6;
  for (const NodeId node : failure_state.Running()) {
    for (const auto& [follower, lane] : failure_state.recent[node].office.lanes) {
      size_t pairs = 0;
      for (size_t i = 1; i < lane.calls.size(); ++i) {
        const SeenCall& first = lane.calls[i - 1];
        const SeenCall& second = lane.calls[i];
        const bool follows_reply = first.returned != kNotYet && first.returned <= second.sent;
        if (follows_reply || second.sent - first.sent > kMilli ||
            second.position != first.position || second.through != first.through ||
            second.commit != first.commit) {
          continue;
        }
        ++pairs;
      }
      if (lane.calls.size() < kFewestCalls || 2 * pairs + 2 < lane.calls.size()) continue;
      return Diagnosis{
          .seen = {StrFormat("n%d sends each request to n%d more than once, at the same moment.",
                             node, follower)},
          .step = guesses::kTwoLoops.Text(),
          .servers = {node, follower}};
    }
  }
  return std::nullopt;
}

Found FindFlood(const FailureState& failure_state) {
  if (Found found = FindOwnEntries(failure_state)) return found;
  if (Found found = FindHastyElections(failure_state)) return found;
  if (const std::optional<NodeId> leader = failure_state.Leader()) {
    if (Found found = FindRepeatedSnapshot(failure_state, *leader)) return found;
  }
  return FindResentEntries(failure_state);
}

}  // namespace tests::diagnosis
