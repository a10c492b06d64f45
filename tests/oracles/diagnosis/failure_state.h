// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft cluster at the moment of a failure, and the searches for its first blocked step.
//
// Each search returns a diagnosis only if the recent history shows that a step is overdue. It returns nothing
// for a busy cluster, for messages that the test holds back, and for a design that it cannot read.
// A diagnosis states one fact, which the screen shows, and marks the events behind it. It takes its
// guess, if the fact allows one, from tests/oracles/guesses.h.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FAILURE_STATE_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FAILURE_STATE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "raft/members.h"
#include "sim/failure.h"
#include "tests/oracles/diagnosis/health.h"
#include "tests/oracles/diagnosis/recent_history.h"
#include "tests/oracles/guesses.h"

namespace tests::diagnosis {

namespace guesses = raft_guesses;
using sim::Diagnosis;
using Found = std::optional<Diagnosis>;

// A step that has not happened after this time is overdue. Each rule of liveness allows more.
inline constexpr Nanos kOverdue = 1000 * kMilli;
// The same for steps that may wait for an election timeout.
inline constexpr Nanos kLongOverdue = 2900 * kMilli;
// A server may ignore a reply that took longer than this.
inline constexpr Nanos kPrompt = 100 * kMilli;

struct FailureState {
  const RecentHistory& recent;
  Servers servers;
  Nanos now = 0;
  Nanos calm_since = 0;  // the last fault began or ended then
  bool steady = false;
  bool is_reliable = true;                    // the network
  bool has_service = false;                   // a student's service receives the applied entries
  std::optional<raft::Members> members = {};  // the committed ones, if they may change
  std::function<bool(NodeId)> runs;           // the server is up, and not paused
  std::function<bool(NodeId, NodeId)> link;   // one direction works

  std::vector<NodeId> Running() const;
  // The other members that run, and that are linked to this server in both directions.
  std::vector<NodeId> PeersOf(NodeId node) const;
  // True if these servers are a majority of all members that may count at the moment.
  bool IsMajority(const std::set<NodeId>& some) const;
  bool ReachesMajority(NodeId node) const;
  bool IsVoter(NodeId node) const;
  // The last members that a leader has sent, or else the committed ones.
  std::optional<raft::Members> LatestMembers() const;
  int64_t LastApplied() const;  // by any server
  // The running server that has acted as leader in the newest term, if it reaches a majority.
  std::optional<NodeId> Leader() const;
  // The time since this moment, or since the last fault if that was later.
  Nanos CalmFor(Nanos moment) const { return now - std::max(moment, calm_since); }
};

// "2.315 s", for a moment. "40 ms" or "2.3 s", for a duration.
std::string At(Nanos moment);
std::string For(Nanos duration);
// "n1", "n1 and n2", or "n1, n2 and n3".
std::string Names(const std::vector<NodeId>& nodes);

// The events in which the callee has handled the request, and the caller the reply.
inline sim::EventMark HandlingOf(const SeenCall& call) {
  return {call.to, sim::EventMark::On::kRequest, call.id};
}
inline sim::EventMark ReturnOf(const SeenCall& call) {
  return {call.from, sim::EventMark::On::kReply, call.id};
}
// The last request of this kind, or the last reply to one, that has reached the server by then.
inline sim::EventMark LastRequestTo(NodeId node, Rpc rpc, Nanos until = sim::kNever) {
  return {.node = node, .on = sim::EventMark::On::kRequest, .method = NameOf(rpc), .until = until};
}
inline sim::EventMark LastReplyTo(NodeId node, Rpc rpc, Nanos until = sim::kNever) {
  return {.node = node, .on = sim::EventMark::On::kReply, .method = NameOf(rpc), .until = until};
}

// --- The links of the chain, in its order. ---

// A handler that does not return.
Found FindSilentHandler(const FailureState& failure_state);
// No leader: no candidate, votes that are refused, or votes that are not counted (elections.cc).
Found FindBlockedElection(const FailureState& failure_state);
Found FindUncountedVotes(const FailureState& failure_state, const Round& round);
// Only marks the last election and a refusal in it.
Found MarkLastElection(const FailureState& failure_state);
// Servers that do not stand for election (candidates.cc).
Found FindMissingCandidate(const FailureState& failure_state);
// A vote that was refused without a reason, in these rounds, newest first (refusals.cc).
Found FindWrongRefusal(const FailureState& failure_state, const std::vector<const Round*>& rounds);
// A request for votes that names a wrong end of the candidate's log. With `trusts_storing`, an
// end before the acknowledged entries counts, too.
Found FindFalseLogEnd(const FailureState& failure_state, bool trusts_storing);
// The last leader that lost its term though nothing failed (leaders.cc).
Found FindDeposedLeader(const FailureState& failure_state);
// A leader that sends no heartbeats, denies its office, or refuses commands.
Found FindIdleLeader(const FailureState& failure_state, NodeId leader);
// A follower that gets nothing, refuses, or lacks a snapshot (followers.cc).
Found FindStuckFollower(const FailureState& failure_state, NodeId leader, NodeId follower);
// No commit, and no apply (commits.cc).
Found FindBlockedCommit(const FailureState& failure_state, NodeId leader);
Found FindBlockedApply(const FailureState& failure_state, NodeId node);
// Transfers and changes of the members (changes.cc).
Found FindBlockedTransfer(const FailureState& failure_state);
Found FindBlockedChange(const FailureState& failure_state);

// A leader without an election (votes.cc).
Found ExplainFalseLeader(const FailureState& failure_state);
// A candidate without votes says that it leads, but sends nothing as a leader.
Found ExplainMereClaim(const FailureState& failure_state);
// The server acts as if it had won, but its last round has no majority.
Found ExplainOldVotes(const FailureState& failure_state, NodeId node, bool is_pre_vote);

// What repeats in a run without progress (repeats.cc).
Found FindHastyElections(const FailureState& failure_state);
Found FindRepeatedSnapshot(const FailureState& failure_state, NodeId leader);

// The cause of far too many calls, if the calls show it (floods.cc).
Found FindFlood(const FailureState& failure_state);
Found FindDoubledRequests(const FailureState& failure_state);
sim::Diagnosis MostFrequentRpc(const FailureState& failure_state);

// If a suspect has restarted since it last had the state that the rule is about, adds that restart to the
// evidence. If its messages show a loss, that becomes the guess (restarts.cc). The rule is null for a crash.
void AddRestart(const FailureState& failure_state, const sim::Rule* rule, Diagnosis* found);

// Walks the chain (chain.cc).
RaftHealth HealthOf(const FailureState& failure_state);
// Chooses the searches by the broken rule. `in_step` is as in sim::Diagnoser.
Found DiagnosisOf(const FailureState& failure_state, const sim::Failure& failure,
                  std::optional<NodeId> in_step);
// What may explain the server's crash (crashes.cc).
Found StepBeforeStop(const FailureState& failure_state, NodeId node);
// The facts behind a broken rule, from the failing server's past (steps.cc).
Found StepOfRule(const FailureState& failure_state, const sim::Rule& rule,
                 std::optional<NodeId> in_step);

}  // namespace tests::diagnosis

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FAILURE_STATE_H_
