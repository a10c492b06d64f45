// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a cluster without progress does again and again. Its pace often names the mistake, and all single
// messages may well be right.

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

constexpr int kManyRepeats = 6;

// "every 10 ms", on average.
std::string PaceOf(const Streak& streak) {
  const Nanos gap = (streak.last - streak.first) / (streak.times - 1);
  if (gap < kMilli) return "more than once per millisecond";
  return "every " + For(gap + kMilli / 2);
}

struct Elections {
  NodeId candidate = 0;
  Streak rounds;
  int64_t last_output = sim::TracedOutputs::kNone;
};

// The server that has stood most often since the last fault, if it stands again and again.
std::optional<Elections> MostElections(const FailureState& failure_state) {
  Elections most;
  for (const NodeId node : failure_state.Running()) {
    Streak rounds;
    int64_t last_output = sim::TracedOutputs::kNone;
    for (const Round& round : failure_state.recent.rounds()) {
      const bool counts = round.rpc == Rpc::kVote && round.began >= failure_state.calm_since;
      if (!counts || round.candidate != node) continue;
      rounds.Add(round.began);
      last_output = round.traced;
    }
    const bool goes_on =
        failure_state.now - rounds.last < kLongOverdue && failure_state.ReachesMajority(node);
    if (goes_on && rounds.times > most.rounds.times) most = {node, rounds, last_output};
  }
  return most.rounds.times >= kManyRepeats ? std::optional(most) : std::nullopt;
}

}  // namespace

Found FindHastyElections(const FailureState& failure_state) {
  constexpr Nanos kHasty = 100 * kMilli;  // the paper's shortest timeout is 150 ms
  const std::optional<Elections> most = MostElections(failure_state);
  if (!most.has_value() || failure_state.now - most->rounds.last > kOverdue) return std::nullopt;
  const Streak& rounds = most->rounds;
  if (rounds.last - rounds.first >= kHasty * (rounds.times - 1)) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d starts an election %s.", most->candidate, PaceOf(rounds))},
      .step = guesses::kHastyElections.Text(),
      .servers = {most->candidate},
      .traced_outputs = {most->last_output}};
}

Found FindRepeatedSnapshot(const FailureState& failure_state, NodeId leader) {
  const Life& life = failure_state.recent[leader];
  if (life.office.term != life.term) return std::nullopt;
  for (const auto& [follower, lane] : life.office.lanes) {
    const auto& [call, answers] = lane.same_snapshot;
    const bool goes_on = failure_state.now - answers.last < kOverdue;
    if (answers.times < kManyRepeats || !call.reply.yes || !goes_on) continue;
    // A follower that refuses the entries after the snapshot gets it again, and rightly so.
    if (lane.last_rejection > answers.first) continue;
    return Diagnosis{
        .seen = {StrFormat(
            "n%d sends n%d the same snapshot %s, and n%d has acknowledged it %d times.", leader,
            follower, PaceOf(answers), follower, answers.times)},
        .step = guesses::kSameSnapshot.Text(),
        .servers = {leader, follower},
        .marks = {LastReplyTo(leader, Rpc::kSnapshot)}};
  }
  return std::nullopt;
}

}  // namespace tests::diagnosis
