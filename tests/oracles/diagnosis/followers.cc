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
                                       call->reply.yes ? " accepted" : " refused"));
  }
  return absl::StrCat("The last requests, oldest first: ", absl::StrJoin(parts, "; "), ".");
}

// The evidence and the step, for each way in which a lane can be stuck.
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
  Diagnosis Says(std::vector<std::string> seen, std::string step) const {
    return {.seen = std::move(seen), .step = std::move(step), .servers = {leader_, follower_}};
  }

  // A report shows the code of its first server.
  Diagnosis BlamesFollower(std::vector<std::string> seen, std::string step) const {
    return {.seen = std::move(seen), .step = std::move(step), .servers = {follower_, leader_}};
  }

  Found NewerTerm() const {
    return Says(
        {StrFormat("n%d answers each %s of n%d with term %d. But n%d goes on as leader of term %d.",
                   follower_, NameOf(last().rpc), leader_, last().reply.term, leader_,
                   last().term)},
        StrFormat("The handling of replies to %s on n%d: a newer term makes it step down.",
                  NameOf(last().rpc), leader_));
  }

  Found Successes() const {
    if (last().through >= life_.office.log_end.Before(last().sent - kOverdue)) return std::nullopt;
    if (!All([](const SeenCall& call) { return call.through < call.log_end; })) return std::nullopt;
    const std::string lacks = StrFormat(
        "The log of the leader n%d reaches index %d. n%d has acknowledged it only through index "
        "%d.",
        leader_, last().log_end, follower_, lane_.stored.value());
    if (!All([](const SeenCall& call) { return call.through == call.position.index; })) {
      return Says(
          {lacks,
           StrFormat(
               "It accepts each request, but gets the entries after index %d again and again.",
               last().position.index)},
          StrFormat("The handling of a successful AppendEntries on n%d: it must move nextIndex "
                    "past the sent entries.",
                    leader_));
    }
    const std::string beats = StrFormat(
        "It gets only heartbeats without entries, with prevLogIndex %d, and accepts them.",
        last().position.index);
    if (life_.compacted <= lane_.stored.value()) {
      return Says({lacks, beats},
                  StrFormat("The code that builds an AppendEntries on n%d: the choice of "
                            "its entries, from nextIndex on.",
                            leader_));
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
                 : "No InstallSnapshot is on its way."},
        is_lost
            ? StrFormat("The sending of InstallSnapshot on n%d: after a call without a reply, it "
                        "must send the snapshot again.",
                        leader_)
            : StrFormat("The choice between InstallSnapshot and AppendEntries on n%d.", leader_));
  }

  // The follower refuses a request that it must accept.
  Found WrongRefusal(const SeenCall& call) const {
    const int64_t previous = call.position.index;
    const std::optional<SeenCall>& snapshot = lane_.last_snapshot;
    const std::string refuses = StrFormat(
        "n%d refuses AppendEntries of its leader n%d with prevLogIndex %d and prevLogTerm %d.",
        follower_, leader_, previous, call.position.term);
    if (call.reply.term > call.term) return std::nullopt;
    if (previous < follower_life_.compacted) {
      return BlamesFollower(
          {refuses, StrFormat("The snapshot of n%d covers that index: it reaches index %d.",
                              follower_, follower_life_.compacted)},
          StrFormat("The handler of AppendEntries on n%d: a prevLogIndex inside its "
                    "snapshot always matches, because those entries are committed. If it "
                    "refuses on purpose, the leader must move nextIndex forward.",
                    follower_));
    }
    if (snapshot.has_value() && snapshot->returned != kNotYet &&
        snapshot->position == call.position) {
      return BlamesFollower(
          {refuses, "It has answered an InstallSnapshot that ends with exactly this entry."},
          StrFormat("The handler of InstallSnapshot on n%d, which must take the snapshot's last "
                    "index and "
                    "term into its log. Then the check of the previous entry in AppendEntries.",
                    follower_));
    }
    if (previous > 0 && previous == lane_.stored.value() &&
        call.position.term != lane_.stored_term) {
      return Says(
          {refuses,
           StrFormat("But the leader has sent that entry with term %d.", lane_.stored_term)},
          StrFormat("The code that builds an AppendEntries on n%d: its field prev_log_term.%s",
                    leader_,
                    previous == life_.compacted ? " The snapshot ends at this index, so also the "
                                                  "cutting of the log: it must keep this term."
                                                : ""));
    }
    if (previous != 0 && previous != lane_.stored.Before(call.sent)) return std::nullopt;
    return BlamesFollower(
        {refuses, previous == 0 ? "Each log matches at index 0."
                                : "It has acknowledged this entry to the same leader before."},
        StrFormat(
            "The handler of AppendEntries on n%d: its checks of the term and of the previous "
            "entry%s.",
            follower_,
            previous == 0 ? "" : ", and whether it has stored the entries that it acknowledged"));
  }

  Found Refusals(const SeenCall& call, bool has_only_refusals) const {
    const int64_t previous = call.position.index;
    const bool is_same = All([&](const SeenCall& one) { return one.position.index == previous; });
    const bool goes_back =
        has_only_refusals && std::ranges::adjacent_find(tries_, [](auto* later, auto* earlier) {
                               return later->position.index >= earlier->position.index;
                             }) == tries_.end();
    const std::string reply = absl::StrCat(
        "The last refusal is ", labgob::Describe(call.refusal).value_or("unreadable"), ".");
    const std::optional<int64_t> hint = ConflictIndexOf(call);
    const std::string handling = StrFormat(
        "The handling of a refused AppendEntries on n%d, and its choice of the new nextIndex",
        leader_);
    const std::string fields =
        StrFormat("The refusal that the handler of AppendEntries makes on n%d", follower_);
    if (goes_back) {
      return Says({StrFormat("n%d still looks for the place where the log of n%d matches its own.",
                             leader_, follower_),
                   Story(tries_), reply},
                  handling + ": it should skip a whole term, and try again at once. " + fields +
                      " must tell it how far.");
    }
    const std::string stuck =
        is_same
            ? StrFormat(
                  "n%d refuses prevLogIndex %d of its leader n%d again and again. The leader gets "
                  "each refusal, and sends the same prevLogIndex.",
                  follower_, previous, leader_)
            : StrFormat("The requests of the leader n%d to n%d go round in a circle. %s", leader_,
                        follower_, Story(tries_));
    if (hint.has_value() && *hint > previous) {
      return Says({stuck, reply, "Its conflict_index does not lead back."},
                  fields + ": the hint for the leader, and the check that has led to the refusal.");
    }
    if (previous <= life_.compacted && is_same) {
      return Says({stuck, reply,
                   StrFormat("The leader's log begins after index %d, so n%d needs a snapshot.",
                             life_.compacted, follower_)},
                  handling +
                      ". Then its choice of a snapshot, and the matchIndex that a reply to "
                      "InstallSnapshot sets.");
    }
    if (previous < lane_.stored.value()) {
      return Says({stuck, reply,
                   StrFormat("n%d has acknowledged index %d to this leader before.", follower_,
                             lane_.stored.value())},
                  StrFormat("The handler of AppendEntries on n%d: its check of the previous entry.",
                            follower_));
    }
    if (!is_same) return Says({stuck, reply}, handling + ".");
    if (lane_.stored.value() > 0 && previous > lane_.stored.value())
      return PastSuccess(stuck, reply);
    return Says({stuck, reply},
                handling +
                    ". Then the first matchIndex of a new leader, which can hold nextIndex up. "
                    "Then the hint that the follower puts into its refusal.");
  }

  // The leader's nextIndex stays beyond the follower's last success.
  Found PastSuccess(const std::string& stuck, const std::string& reply) const {
    const int64_t stored = lane_.stored.value();
    const bool is_snapshot =
        lane_.last_snapshot.has_value() && lane_.last_snapshot->through == stored;
    const char* const rpc = NameOf(is_snapshot ? Rpc::kSnapshot : Rpc::kAppend);
    return Says(
        {stuck, reply,
         StrFormat("This leader has successes of n%d only through index %d, for an %s.", follower_,
                   stored, rpc)},
        StrFormat("The handling of a successful %s on n%d: matchIndex must not pass the end "
                  "of that request. Then its choice of nextIndex after a refusal.",
                  rpc, leader_));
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
