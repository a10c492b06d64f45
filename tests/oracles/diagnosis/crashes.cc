// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a server was doing when it crashed. Most crashes of a Raft are reads outside its log, and the
// message that it was handling often shows where the index came from.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis {
namespace {

using absl::StrFormat;

int64_t SnapshotEndOf(const Life& life) { return std::max(life.compacted, life.installed.value()); }

// The request may have waited for a slow disk or for the end of a pause. A crash discards the outputs of
// its step, so the handler may also have returned already.
bool IsHandling(const Life& life, Rpc rpc) {
  return life.unanswered[static_cast<size_t>(rpc)].times > 0;
}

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

Found FindCrashAfterSnapshot(const Scene& scene, NodeId node) {
  constexpr Nanos kJustNow = 10 * kMilli;
  const Life& life = scene.digest[node];
  const bool has_answered =
      life.installed.value() > 0 && scene.now - life.installed.at() <= kJustNow;
  if (!has_answered && !IsHandling(life, Rpc::kSnapshot)) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d had %s an InstallSnapshot.", node,
                         has_answered ? "just replied to" : "not yet replied to")},
      .step =
          "Check that the InstallSnapshot handler copes with any lastIncludedIndex, and that the "
          "applier then delivers the snapshot and moves lastApplied past the discarded entries."};
}

const char* HintForAppend(const Scene& scene, NodeId node, const SeenCall* call) {
  const Life& life = scene.digest[node];
  int64_t snapshot = SnapshotEndOf(life);
  // The reply to a snapshot may still be waiting for a slow disk.
  if (const SeenCall* install = OpenRequestOf(scene, node, Rpc::kSnapshot))
    snapshot = std::max(snapshot, install->through);
  if (call != nullptr && call->position.index < snapshot) {
    return "Check that the AppendEntries handler skips indices inside the snapshot, such as this "
           "prevLogIndex: their entries are no longer in the log.";
  }
  if (snapshot > 0) {
    return "Check that the AppendEntries handler subtracts the snapshot's index, and reads no "
           "entry inside the snapshot, neither at prevLogIndex nor in a loop.";
  }
  if (call != nullptr && call->position.index > life.log_end.index) {
    return "Check that the AppendEntries handler rejects a prevLogIndex beyond its log, before it "
           "reads that entry or changes commitIndex.";
  }
  return "Check that the AppendEntries handler reads only indices that the log has, truncates it "
         "only at a conflict, and keeps commitIndex within it.";
}

Found FindCrashAfterAppend(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  if (!IsHandling(life, Rpc::kAppend)) return std::nullopt;
  const SeenCall* const call = OpenRequestOf(scene, node, Rpc::kAppend);
  std::string fields;
  if (call != nullptr) {
    const int64_t entries = call->through - call->position.index;
    fields = StrFormat(" with prevLogIndex %d, %d %s and leaderCommit %d", call->position.index,
                       entries, entries == 1 ? "entry" : "entries", call->commit);
  }
  Diagnosis found{
      .seen = {StrFormat("n%d had not yet replied to an AppendEntries%s.", node, fields)}};
  // Before the first command, the solution may have no log at all.
  if (scene.digest.commands() > 0) found.step = HintForAppend(scene, node, call);
  return found;
}

// A follower without an open request has probably crashed in its applier.
Found FindCrashWithBacklog(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  if (life.told.value() <= life.applied.value()) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d had accepted an AppendEntries that commits index %d, and its service "
                         "had received index %d.",
                         node, life.told.value(), life.applied.value())},
      .step =
          "Check that the log always reaches commitIndex: the AppendEntries handler may truncate "
          "it only at a conflict, and a late request must remove nothing."};
}

// A new leader may crash before its first request leaves.
Found FindCrashOfWinner(const Scene& scene, NodeId node) {
  for (const Round& round : Backwards(scene.digest.rounds())) {
    if (round.candidate != node || round.rpc == Rpc::kPreVote) continue;
    std::set<NodeId> votes = {node};
    Nanos last_vote = kNotYet;
    for (const auto& [voter, call] : round.asked) {
      if (!call.reply.yes || call.returned == kNotYet) continue;
      votes.insert(voter);
      last_vote = std::max(last_vote, call.returned);
    }
    const bool has_just_won = scene.IsMajority(votes) && scene.now - last_vote <= kMilli;
    if (!has_just_won || round.led != kNotYet) break;
    return Diagnosis{
        .seen = {StrFormat(
            "n%d had just received a majority of votes for term %d, with a log that ends at %s.",
            node, round.term, InWords(round.log_end))},
        .step =
            "Check what a new leader sets up: every nextIndex must be reset to its last index + 1, "
            "and prevLogTerm must also work for an empty log."};
  }
  return std::nullopt;
}

// A leader computes nextIndex from a reply, but may use it only at its next heartbeat.
Found FindCrashOfLeader(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  const bool leads = life.office.term == life.term && life.office.since != kNotYet;
  if (!leads || scene.digest.commands() == 0) return std::nullopt;
  Diagnosis found{
      .seen = {StrFormat("n%d was the leader of term %d.", node, life.term)},
      .step =
          "If the crash involves nextIndex, check that a successful reply sets it to prevLogIndex "
          "+ the number of entries sent + 1: two replies may acknowledge the same entries."};
  for (const auto& [follower, lane] : life.office.lanes) {
    const auto last = std::ranges::max_element(lane.calls, {}, &SeenCall::returned);
    const bool is_unused = last->returned >= lane.calls.back().sent;
    if (!is_unused || last->refusal.empty()) continue;
    found.seen.push_back(StrFormat("At %s, it learned that n%d had rejected prevLogIndex %d.",
                                   At(last->returned), follower, last->position.index));
    found.step =
        "Check that nextIndex stays between 1 and the last index + 1 after a rejection, whatever "
        "hint the follower returns.";
    break;
  }
  if (SnapshotEndOf(life) > 0) {
    found.step =
        "Check that each use of the log subtracts the snapshot's index, and that the leader sends "
        "InstallSnapshot when nextIndex lies inside its snapshot.";
  }
  return found;
}

}  // namespace

Found StepBeforeStop(const Scene& scene, NodeId node) {
  const Life& life = scene.digest[node];
  Found found = FindCrashAfterSnapshot(scene, node);
  if (Found append = FindCrashAfterAppend(scene, node)) {
    if (found.has_value()) {
      // Either handler may be at fault, but the later request is the likelier cause.
      append->seen.push_back(found->seen.front());
      const auto arrival_of = [&life](Rpc rpc) {
        return life.unanswered[static_cast<size_t>(rpc)].last;
      };
      if (arrival_of(Rpc::kSnapshot) > arrival_of(Rpc::kAppend)) append->step = found->step;
    }
    found = append;
  }
  if (!found.has_value()) found = FindCrashOfWinner(scene, node);
  if (!found.has_value()) found = FindCrashOfLeader(scene, node);
  if (!found.has_value() && SnapshotEndOf(life) == 0) found = FindCrashWithBacklog(scene, node);
  if (const int64_t snapshot = SnapshotEndOf(life); snapshot > 0) {
    if (!found.has_value()) {
      found = Diagnosis{.step =
                            "Check that each use of the log subtracts the snapshot's index, and "
                            "skips indices inside the snapshot."};
    }
    found->seen.push_back(StrFormat("n%d has a snapshot through index %d.", node, snapshot));
    const bool has_applied_nothing = !life.is_first && !life.last_applied_kind.has_value();
    if (has_applied_nothing)
      found->step += " At startup, lastApplied must begin at the snapshot's index.";
  }
  if (found.has_value()) found->servers = {node};
  return found;
}

}  // namespace tests::diagnosis
