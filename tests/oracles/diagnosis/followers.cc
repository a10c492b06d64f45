// Part of Raftlab, under the MIT License (see LICENSE).
//
// A follower whose log does not grow: it gets no entries, refuses them, or lacks a snapshot.

#include <algorithm>

#include <boost/describe.hpp>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "tests/oracles/diagnosis/failure_state.h"

namespace tests::diagnosis {

// The field of a refusal that the lab page suggests. A student may have other fields.
struct Hint {
  int64_t conflict_index = 0;
};
BOOST_DESCRIBE_STRUCT(Hint, (), (conflict_index))

namespace {

using absl::StrFormat;
using Tries = std::vector<const SeenCall*>;  // newest first

constexpr size_t kTries = 6;

// The last answered calls, of which each left after the reply to the one before. So the leader knew
// each reply when it made the next request.
Tries LastTries(const Lane& lane, Nanos since) {
  Tries tries;
  for (const SeenCall& call : Backwards(lane.calls)) {
    if (call.sent < since || tries.size() == kTries) break;
    const bool is_prompt = call.returned != kNotYet && call.returned - call.sent < kPrompt;
    if (!is_prompt || call.rpc == Rpc::kTimeoutNow) continue;
    if (tries.empty() || call.returned <= tries.back()->sent) tries.push_back(&call);
  }
  return tries;
}

std::optional<int64_t> ConflictIndexOf(const SeenCall& call) {
  const auto changes = labgob::CompareFields<Hint>(call.refusal);
  if (!changes.ok() || !changes->missing.empty()) return std::nullopt;
  const absl::StatusOr<Hint> hint = labgob::Decode<Hint>(call.refusal);
  return hint.ok() ? std::optional(hint->conflict_index) : std::nullopt;
}

// The fact and the guess, for each way in which a lane can be stuck.
class StuckLane {
 public:
  StuckLane(const FailureState& failure_state, NodeId leader, NodeId follower, const Lane& lane)
      : life_(failure_state.recent[leader]),
        follower_life_(failure_state.recent[follower]),
        lane_(lane),
        leader_(leader),
        follower_(follower),
        tries_(LastTries(lane, failure_state.recent[follower].booted)) {}

  Found Explain() const {
    if (tries_.size() < kTries) return std::nullopt;
    if (All([](const SeenCall& call) { return call.reply.term > call.term; })) return NewerTerm();
    if (All([](const SeenCall& call) { return call.rpc == Rpc::kSnapshot; })) return std::nullopt;
    const auto is_refusal = [](const SeenCall& call) { return !call.reply.yes; };
    const auto refusal =
        std::ranges::find_if(tries_, [&](const SeenCall* call) { return is_refusal(*call); });
    if (refusal == tries_.end()) return Successes();
    // One refusal is normal, and so is a newer term that the leader has only just learned.
    const auto refusals =
        std::ranges::count_if(tries_, [&](const SeenCall* call) { return is_refusal(*call); });
    if (refusals < 2 || last().reply.term > last().term) return std::nullopt;
    if (Found found = WrongRefusal(**refusal)) return found;
    return Refusals(**refusal, All(is_refusal));
  }

 private:
  template <class Test>
  bool All(Test test) const {
    return std::ranges::all_of(tries_, [&](const SeenCall* call) { return test(*call); });
  }
  const SeenCall& last() const { return *tries_.front(); }

  // These three differ in the event that they show: the leader gets its last reply, the leader sends
  // a request, or the follower rejects one.
  Diagnosis BlamesReturn(std::string fact, const sim::Guess& guess) const {
    return {.seen = {std::move(fact)},
            .step = guess.Text(),
            .servers = {leader_, follower_},
            .marks = {ReturnOf(last())}};
  }
  Diagnosis BlamesRequest(const SeenCall& call, std::string fact, const sim::Guess& guess) const {
    return {{std::move(fact)}, guess.Text(), {leader_, follower_}, {call.request_output}};
  }
  Diagnosis BlamesRefusal(const SeenCall& call, std::string fact, const sim::Guess& guess) const {
    return {{std::move(fact)}, guess.Text(), {follower_, leader_}, {call.reply_output}};
  }

  Found NewerTerm() const {
    return BlamesReturn(
        StrFormat("n%d replies with term %d, but n%d continues as leader of term %d.", follower_,
                  last().reply.term, leader_, last().term),
        guesses::kIgnoredTerm);
  }

  Found Successes() const {
    if (last().through >= life_.office.log_end.Before(last().sent - kOverdue)) return std::nullopt;
    if (!All([](const SeenCall& call) { return call.through < call.log_end; })) return std::nullopt;
    const std::string lacks = StrFormat("n%d has acknowledged only index %d of %d", follower_,
                                        lane_.stored.value(), last().log_end);
    if (!All([](const SeenCall& call) { return call.through == call.position.index; }))
      return BlamesReturn(lacks + ", and keeps getting the same entries.",
                          guesses::kIgnoredSuccess);
    if (life_.compacted <= lane_.stored.value())
      return BlamesRequest(last(), lacks + ", and gets only heartbeats.", guesses::kNoEntries);
    const bool is_lost =
        lane_.last_snapshot.has_value() && lane_.last_snapshot->returned == kNotYet;
    return BlamesReturn(
        StrFormat("%s. It needs the snapshot through index %d, which %s.", lacks, life_.compacted,
                  is_lost ? "was lost once and never sent again" : "is not being sent"),
        guesses::kNoSnapshotSent);
  }

  // The follower refuses a request that it must accept.
  Found WrongRefusal(const SeenCall& call) const {
    if (call.reply.term > call.term) return std::nullopt;
    const int64_t previous = call.position.index;
    const std::optional<SeenCall>& snapshot = lane_.last_snapshot;
    const std::string refuses = StrFormat("n%d keeps rejecting prevLogIndex %d with prevLogTerm %d",
                                          follower_, previous, call.sent_prev_log_term);
    if (call.has_term_at_index_zero())
      return BlamesRequest(call, refuses + ". No log has a term at index 0.",
                           guesses::kWrongPreviousTerm);
    if (previous < follower_life_.compacted)
      return BlamesRefusal(call, refuses + ", which its snapshot covers.",
                           guesses::kWrongRejection);
    const bool has_installed = snapshot.has_value() && snapshot->returned != kNotYet;
    if (has_installed && snapshot->position == call.position) {
      return BlamesRefusal(call, refuses + ", where the snapshot that it has accepted ends.",
                           guesses::kRejectionAfterInstall);
    }
    const bool is_last_stored = previous > 0 && previous == lane_.stored.value();
    if (is_last_stored && call.position.term != lane_.stored_term) {
      return BlamesRequest(
          call,
          StrFormat("%s. The leader sent that entry with term %d.", refuses, lane_.stored_term),
          guesses::kWrongPreviousTerm);
    }
    if (previous != 0 && previous != lane_.stored.Before(call.sent)) return std::nullopt;
    const char* const reason =
        previous == 0 ? ", where all logs match." : ", which it has acknowledged.";
    return BlamesRefusal(call, refuses + reason, guesses::kWrongRejection);
  }

  Found Refusals(const SeenCall& call, bool has_only_refusals) const {
    const int64_t previous = call.position.index;
    const int64_t stored = lane_.stored.value();
    const bool is_same = All([&](const SeenCall& one) { return one.position.index == previous; });
    const bool goes_back =
        has_only_refusals && std::ranges::adjacent_find(tries_, [](auto* later, auto* earlier) {
                               return later->position.index >= earlier->position.index;
                             }) == tries_.end();
    if (goes_back) {
      return BlamesReturn(
          StrFormat("n%d is still searching for the index where the log of n%d matches.", leader_,
                    follower_),
          guesses::kStuckNextIndex);
    }
    const std::string stuck =
        StrFormat("n%d rejects prevLogIndex %d, and n%d keeps %s it", follower_, previous, leader_,
                  is_same ? "sending" : "returning to");
    if (ConflictIndexOf(call) > previous) {
      return BlamesRefusal(call, stuck + ". The reply's conflict_index is past that index.",
                           guesses::kWrongRejection);
    }
    if (previous <= life_.compacted && is_same) {
      return BlamesReturn(
          StrFormat("%s. The leader's log begins after index %d.", stuck, life_.compacted),
          guesses::kNoSnapshotSent);
    }
    const std::string has =
        StrFormat("%s. n%d has acknowledged index %d.", stuck, follower_, stored);
    if (previous < stored) return BlamesReturn(has, guesses::kWrongRejection);
    const bool is_past_success = is_same && stored > 0 && previous > stored;
    if (!is_past_success) return BlamesReturn(stuck + ".", guesses::kStuckNextIndex);
    const bool is_snapshot =
        lane_.last_snapshot.has_value() && lane_.last_snapshot->through == stored;
    return BlamesReturn(has, is_snapshot ? guesses::kSameSnapshot : guesses::kIgnoredSuccess);
  }

  const Life& life_;  // the leader's
  const Life& follower_life_;
  const Lane& lane_;
  const NodeId leader_;
  const NodeId follower_;
  const Tries tries_;
};

}  // namespace

Found FindStuckFollower(const FailureState& failure_state, NodeId leader, NodeId follower) {
  const Office& office = failure_state.recent[leader].office;
  const auto found = office.lanes.find(follower);
  if (found == office.lanes.end() || office.term != failure_state.recent[leader].term)
    return std::nullopt;
  const Lane& lane = found->second;
  if (!lane.has_all_successes()) return std::nullopt;
  const Tries tries = LastTries(lane, 0);
  // A leader that repeats a refused request at once makes many tries in no time.
  const bool spins =
      tries.size() == kTries && std::ranges::all_of(tries, [&](const SeenCall* call) {
        return !call->reply.yes && call->position == tries.front()->position;
      });
  if (!spins && failure_state.CalmFor(std::max(lane.stored.at(), office.since)) < kOverdue)
    return std::nullopt;
  return StuckLane(failure_state, leader, follower, lane).Explain();
}

}  // namespace tests::diagnosis
