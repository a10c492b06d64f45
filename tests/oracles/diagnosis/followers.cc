// Part of Raftlab, under the MIT License (see LICENSE).
//
// A follower whose log does not grow: it gets no entries, refuses them, or lacks a snapshot.

#include <algorithm>

#include <boost/describe.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "tests/oracles/diagnosis/scene.h"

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

std::string Story(const Tries& tries) {
  std::vector<std::string> parts;
  for (const SeenCall* call : Backwards(tries)) {
    parts.push_back(call->rpc == Rpc::kSnapshot
                        ? absl::StrCat("a snapshot through ", call->through)
                        : absl::StrCat("prevLogIndex ", call->position.index,
                                       call->reply.yes ? " accepted" : " rejected"));
  }
  return absl::StrCat("The last requests, oldest first: ", absl::StrJoin(parts, "; "), ".");
}

// The facts and the guess, for each way in which a lane can be stuck.
class StuckLane {
 public:
  StuckLane(const Scene& scene, NodeId leader, NodeId follower, const Lane& lane)
      : life_(scene.digest[leader]),
        follower_life_(scene.digest[follower]),
        lane_(lane),
        leader_(leader),
        follower_(follower),
        tries_(LastTries(lane, scene.digest[follower].booted)) {}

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
  Diagnosis Says(std::vector<std::string> seen, const sim::Guess& guess) const {
    return {.seen = std::move(seen),
            .step = guess.Text(),
            .servers = {leader_, follower_},
            .marks = {ReturnOf(last())}};
  }

  Diagnosis BlamesRequest(const SeenCall& call, std::vector<std::string> seen,
                          const sim::Guess& guess) const {
    Diagnosis found = Says(std::move(seen), guess);
    found.acts = {call.request_act};
    found.marks.clear();
    return found;
  }
  Diagnosis BlamesRefusal(const SeenCall& call, std::vector<std::string> seen,
                          const sim::Guess& guess) const {
    return {.seen = std::move(seen),
            .step = guess.Text(),
            .servers = {follower_, leader_},
            .acts = {call.reply_act}};
  }

  Found NewerTerm() const {
    return Says(
        {StrFormat(
            "n%d replies to each %s from n%d with term %d. But n%d continues as leader of term %d.",
            follower_, NameOf(last().rpc), leader_, last().reply.term, leader_, last().term)},
        guesses::kIgnoredTerm);
  }

  Found Successes() const {
    if (last().through >= life_.office.log_end.Before(last().sent - kOverdue)) return std::nullopt;
    if (!All([](const SeenCall& call) { return call.through < call.log_end; })) return std::nullopt;
    const std::string lacks = StrFormat(
        "The log of the leader n%d reaches index %d, but n%d has acknowledged it only through "
        "index %d.",
        leader_, last().log_end, follower_, lane_.stored.value());
    if (!All([](const SeenCall& call) { return call.through == call.position.index; })) {
      return Says(
          {lacks,
           StrFormat("It accepts each request, but keeps receiving the entries after index %d.",
                     last().position.index)},
          guesses::kIgnoredSuccess);
    }
    const std::string beats = StrFormat(
        "It receives only heartbeats without entries, with prevLogIndex %d, and accepts them.",
        last().position.index);
    if (life_.compacted <= lane_.stored.value()) {
      return BlamesRequest(last(), {lacks, beats}, guesses::kNoEntries);
    }
    const std::optional<SeenCall>& snapshot = lane_.last_snapshot;
    const bool is_lost = snapshot.has_value() && snapshot->returned == kNotYet;
    return Says(
        {lacks,
         StrFormat("It needs a snapshot, because the leader's log begins after index %d.",
                   life_.compacted),
         beats,
         is_lost ? StrFormat("The InstallSnapshot at %s got no reply, and was never sent again.",
                             At(snapshot->sent))
                 : "No InstallSnapshot is in flight."},
        guesses::kNoSnapshotSent);
  }

  // The follower refuses a request that it must accept.
  Found WrongRefusal(const SeenCall& call) const {
    const int64_t previous = call.position.index;
    const std::optional<SeenCall>& snapshot = lane_.last_snapshot;
    const std::string refuses = StrFormat(
        "n%d rejects AppendEntries from its leader n%d with prevLogIndex %d and prevLogTerm %d.",
        follower_, leader_, previous, call.sent_prev_log_term);
    if (call.reply.term > call.term) return std::nullopt;
    if (call.has_term_at_index_zero())
      return BlamesRequest(call, {refuses, "No log has a term at index 0."},
                           guesses::kWrongPreviousTerm);
    if (previous < follower_life_.compacted) {
      return BlamesRefusal(
          call,
          {refuses, StrFormat("The snapshot of n%d covers that index: it reaches index %d.",
                              follower_, follower_life_.compacted)},
          guesses::kWrongRejection);
    }
    if (snapshot.has_value() && snapshot->returned != kNotYet &&
        snapshot->position == call.position) {
      return BlamesRefusal(
          call, {refuses, "It replied to an InstallSnapshot that ends with exactly this entry."},
          guesses::kRejectionAfterInstall);
    }
    if (previous > 0 && previous == lane_.stored.value() &&
        call.position.term != lane_.stored_term) {
      return BlamesRequest(
          call,
          {refuses, StrFormat("But the leader sent that entry with term %d.", lane_.stored_term)},
          guesses::kWrongPreviousTerm);
    }
    if (previous != 0 && previous != lane_.stored.Before(call.sent)) return std::nullopt;
    return BlamesRefusal(
        call,
        {refuses, previous == 0 ? "All logs match at index 0."
                                : "It previously acknowledged this entry to the same leader."},
        guesses::kWrongRejection);
  }

  Found Refusals(const SeenCall& call, bool has_only_refusals) const {
    const int64_t previous = call.position.index;
    const bool is_same = All([&](const SeenCall& one) { return one.position.index == previous; });
    const bool goes_back =
        has_only_refusals && std::ranges::adjacent_find(tries_, [](auto* later, auto* earlier) {
                               return later->position.index >= earlier->position.index;
                             }) == tries_.end();
    const std::string reply = absl::StrCat(
        "The last rejection is ", labgob::Describe(call.refusal).value_or("unreadable"), ".");
    const std::optional<int64_t> hint = ConflictIndexOf(call);
    if (goes_back) {
      return Says(
          {StrFormat("n%d is still searching for the index where the log of n%d matches its own.",
                     leader_, follower_),
           Story(tries_), reply},
          guesses::kStuckNextIndex);
    }
    const std::string stuck =
        is_same ? StrFormat(
                      "n%d keeps rejecting prevLogIndex %d from its leader n%d, which "
                      "receives each rejection, but resends the same prevLogIndex.",
                      follower_, previous, leader_)
                : StrFormat("The requests from the leader n%d to n%d repeat in a cycle.\n%s",
                            leader_, follower_, Story(tries_));
    if (hint.has_value() && *hint > previous) {
      return BlamesRefusal(call, {stuck, reply, "Its conflict_index is past prevLogIndex."},
                           guesses::kWrongRejection);
    }
    if (previous <= life_.compacted && is_same) {
      return Says({stuck, reply,
                   StrFormat("The leader's log begins after index %d, so n%d needs a snapshot.",
                             life_.compacted, follower_)},
                  guesses::kNoSnapshotSent);
    }
    if (previous < lane_.stored.value()) {
      return Says({stuck, reply,
                   StrFormat("n%d previously acknowledged index %d to this leader.", follower_,
                             lane_.stored.value())},
                  guesses::kWrongRejection);
    }
    if (is_same && lane_.stored.value() > 0 && previous > lane_.stored.value())
      return PastSuccess(stuck, reply);
    return Says({stuck, reply}, guesses::kStuckNextIndex);
  }

  // The leader's nextIndex stays beyond the follower's last success.
  Found PastSuccess(const std::string& stuck, const std::string& reply) const {
    const int64_t stored = lane_.stored.value();
    const bool is_snapshot =
        lane_.last_snapshot.has_value() && lane_.last_snapshot->through == stored;
    const char* const rpc = NameOf(is_snapshot ? Rpc::kSnapshot : Rpc::kAppend);
    return Says({stuck, reply,
                 StrFormat("n%d has acknowledged only index %d to this leader, in reply to an %s.",
                           follower_, stored, rpc)},
                is_snapshot ? guesses::kSameSnapshot : guesses::kIgnoredSuccess);
  }

  const Life& life_;  // the leader's
  const Life& follower_life_;
  const Lane& lane_;
  const NodeId leader_;
  const NodeId follower_;
  const Tries tries_;
};

}  // namespace

Found FindStuckFollower(const Scene& scene, NodeId leader, NodeId follower) {
  const Office& office = scene.digest[leader].office;
  const auto found = office.lanes.find(follower);
  if (found == office.lanes.end() || office.term != scene.digest[leader].term) return std::nullopt;
  const Lane& lane = found->second;
  if (!lane.has_all_successes()) return std::nullopt;
  const Tries tries = LastTries(lane, 0);
  // A leader that repeats a refused request at once makes many tries in no time.
  const bool spins =
      tries.size() == kTries && std::ranges::all_of(tries, [&](const SeenCall* call) {
        return !call->reply.yes && call->position == tries.front()->position;
      });
  if (!spins && scene.CalmFor(std::max(lane.stored.at(), office.since)) < kOverdue)
    return std::nullopt;
  Found stuck = StuckLane(scene, leader, follower, lane).Explain();
  const std::string repeats = DescribeRepeatedAppend(lane);
  if (stuck.has_value() && !repeats.empty()) stuck->seen.push_back(repeats);
  return stuck;
}

}  // namespace tests::diagnosis
