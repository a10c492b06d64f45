// Part of Raftlab, under the MIT License (see LICENSE).
//
// The recent past of a Raft cluster: its elections, the calls of its leaders, and the servers' answers
// to the test. The recent history only takes notes, and its size is bounded. The other files of this folder
// read it when a run has failed.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_RECENT_HISTORY_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_RECENT_HISTORY_H_

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "raft/apply.h"
#include "raft/members.h"
#include "raft/program.h"
#include "sim/border.h"
#include "sim/world/traced_outputs.h"
#include "tests/oracles/log_oracle.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests::diagnosis {

using sim::Nanos;
using sim::NodeId;

inline constexpr Nanos kNotYet = -1;
inline constexpr Nanos kMilli = 1'000'000;

// For a loop from the last element to the first. Clang 14 cannot compile std::views::reverse.
template <class Container>
auto Backwards(Container& container) {
  struct Range {
    Container& all;
    auto begin() const { return all.rbegin(); }
    auto end() const { return all.rend(); }
  };
  return Range{container};
}

enum class Rpc : uint8_t { kPreVote, kVote, kVoteNow, kAppend, kSnapshot, kTimeoutNow };
inline constexpr size_t kRpcs = 6;
const char* NameOf(Rpc rpc);
inline bool IsElection(Rpc rpc) { return rpc <= Rpc::kVoteNow; }
// Nothing for a student's own RPC. Without `steady`, those of stage 2E count as such.
std::optional<Rpc> RpcOf(const labrpc::Call& call, bool steady);
// `asked` is the term of the request.
SeenReply ReplyIn(const labrpc::Call& call, Rpc rpc, int64_t asked, MessageReader& reader);

// One call with its reply.
struct SeenCall {
  uint64_t id = 0;
  Rpc rpc = Rpc::kAppend;
  NodeId from = 0;
  NodeId to = 0;
  int64_t term = 0;
  Position position =
      {};               // the previous entry, the end of the snapshot, or the candidate's last one
  int64_t through = 0;  // the last index that a leader's request covers
  int64_t last_term = 0;  // the term at `through`
  int64_t commit = 0;
  int64_t log_end = 0;  // the leader's log was at least so long
  Nanos sent = kNotYet;
  Nanos arrived = kNotYet;
  Nanos replied = kNotYet;
  Nanos returned = kNotYet;  // the reply has reached the caller
  SeenReply reply = {};
  std::string refusal = {};  // the bytes of a reply that refuses entries
  int64_t request_output = sim::TracedOutputs::kNone;
  int64_t reply_output = sim::TracedOutputs::kNone;
  int64_t sent_prev_log_term = 0;  // as in SeenAppend

  bool has_term_at_index_zero() const { return position.index == 0 && sent_prev_log_term > 0; }
};

// A number that only grows, with some of its earlier values.
class Rise {
 public:
  void Raise(int64_t value, Nanos now);
  int64_t value() const { return value_; }
  Nanos at() const { return at_; }
  // A value that the number had reached at this moment; 0 if none is known.
  int64_t Before(Nanos moment) const;

 private:
  int64_t value_ = 0;
  Nanos at_ = 0;
  std::vector<std::pair<Nanos, int64_t>> earlier_;
};

// Equal answers in a row.
struct Streak {
  int times = 0;
  Nanos first = kNotYet;
  Nanos last = kNotYet;

  void Add(Nanos now) { *this = {times + 1, times == 0 ? now : first, now}; }
};

// A leader sends a request again, though it has the answer to an equal one, and gets the same answer.
struct Repeat {
  SeenCall call;  // the first one
  Streak answers;

  void Add(const SeenCall& answered);
};

// The dealings of a leader with one follower.
struct Lane {
  std::deque<SeenCall> calls;  // the last ones, oldest first
  Rise stored;                 // the leader has received successes through this index
  Rise stored_own;             // the same for successes that end with an entry of its term
  int64_t stored_term = 0;     // of the entry at `stored`
  std::optional<SeenCall> last_snapshot;
  std::optional<SeenCall> last_timeout_now;
  Repeat same_snapshot;
  Nanos last_rejection = kNotYet;  // of an AppendEntries, has reached the leader
  Nanos unread_success = kNotYet;  // the last one whose call was no longer in `calls`

  // False if `stored` may be too low.
  bool has_all_successes() const { return unread_success < stored.at(); }

  // Rare calls must outlast the heartbeats.
  void Keep(const SeenCall& call) {
    if (call.rpc == Rpc::kAppend) return;
    auto& last = call.rpc == Rpc::kSnapshot ? last_snapshot : last_timeout_now;
    if (!last.has_value() || last->id <= call.id) last = call;
  }
};

// The last term that a server has led in this life.
struct Office {
  int64_t term = 0;
  Nanos since = kNotYet;
  Nanos last_call = kNotYet;
  Rise log_end;
  int64_t first_own = 0;  // the first known entry of this term; 0: none
  Rise commit;            // as sent
  std::map<NodeId, Lane> lanes;

  void HasOwnEntry(int64_t index) {
    if (first_own == 0 || index < first_own) first_own = index;
  }
};

// The last request of a leader that has reached a server.
struct Heard {
  NodeId leader = 0;
  Rpc rpc = Rpc::kAppend;
  int64_t term = 0;
  Nanos at = kNotYet;
  Nanos first = kNotYet;  // of this term
  int times = 0;
};

// The requests of one candidate for one term, or one round of its pre-votes.
struct Round {
  Rpc rpc = Rpc::kVote;
  NodeId candidate = 0;
  int64_t term = 0;
  Position log_end = {};
  Nanos began = 0;
  int64_t traced = sim::TracedOutputs::kNone;  // of its first request
  std::map<NodeId, SeenCall> asked = {};
  Nanos led = kNotYet;            // its first call as leader of this term
  Nanos denied = kNotYet;         // its last word that it does not lead this term
  Nanos claimed = kNotYet;        // its last word that it does
  Heard heard = {};               // by the candidate, before the round
  Nanos leader_called = kNotYet;  // the last request of that leader to the candidate has left
  int64_t own_term = 0;  // the last term that the candidate has led, and its last call then
  Nanos own_last_call = kNotYet;
  bool may_have_heard_more =
      false;  // after `heard`, a request has arrived that the recent history could not read
};

struct Transfer {
  NodeId successor = 0;
  int64_t term = 0;
  Nanos at = kNotYet;
  bool has_begun = false;
};

// Orders the ends of two logs as an election does (section 5.4.1).
inline bool IsBehind(Position one, Position other) {
  return std::pair(one.term, one.index) < std::pair(other.term, other.index);
}

// What a server had before its last restart, and what its messages have shown of that since.
struct Restart {
  int64_t term = 0;
  Position log_end = {};
  // The last index of the snapshot on its disk, or 0. With a service, only the first applied entry shows it.
  std::optional<int64_t> snapshot = 0;
  bool was_compacting = false;  // it had a snapshot, or was handling an InstallSnapshot
  bool has_log_again = false;   // it has accepted an AppendEntries that reaches `log_end`
  // The first one, as in "asked for votes with a log that ends at index 0".
  std::string sign_of_loss = {};
};

// One life of a server.
struct Life {
  Nanos booted = kNotYet;
  bool is_first = true;
  Restart restart;
  int64_t term = 0;             // the newest one that it has shown
  bool has_shown_term = false;  // otherwise `term` is unknown
  Position log_end = {};  // the newest entry that it has acknowledged or appended, in any life
  Heard heard;
  Nanos heard_old_leader = kNotYet;  // the last request of a leader of an older term
  Nanos unread =
      kNotYet;  // the last request that was a duplicate, or too old for the recent history
  Nanos granted = kNotYet;  // its last vote for another server
  Office office;
  Nanos claimed = kNotYet;  // GetState() or Start() has last said that it leads `term`
  Streak denials;           // of GetState(), in `term`
  Streak refused_commands;  // in `term`
  Streak refused_changes;
  int changes_begun = 0;
  bool has_taken_command = false;
  std::optional<Transfer> transfer;  // the last one that has begun, or else the last one
  Rise told;                         // it has accepted requests that commit this index
  Rise installed;                    // it has answered a snapshot through this index
  Rise applied;
  int64_t compacted = 0;  // its log begins after this index, or later
  std::optional<raft::ApplyMsg::Kind> last_applied_kind;
  int64_t last_apply_output = -1;        // as in sim/world/traced_outputs.h
  std::array<Streak, kRpcs> unanswered;  // by Rpc: requests that have arrived since its last reply
  Nanos own_call = kNotYet;              // its last RPC of a student's own

  bool is_applied_known() const { return restart.snapshot.has_value() || applied.value() > 0; }
};

// The last message that has left a server.
struct LastMessage {
  bool is_reply = false;
  NodeId node = 0;
  NodeId other = 0;  // the receiver
  Rpc rpc = Rpc::kAppend;
  Nanos at = kNotYet;
};

class RecentHistory {
 public:
  // Without `steady`, the RPCs of stage 2E are a student's own, and have no known form.
  RecentHistory(const Servers& servers, bool steady) : steady_(steady), lives_(servers) {}

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call, MessageReader& reader, Nanos now,
             int64_t traced = sim::TracedOutputs::kNone);
  // The index of a service's snapshot is unknown, and given as 0.
  void Booted(NodeId node, int64_t snapshot_index, Nanos now, bool has_snapshot = false);
  void Applied(NodeId node, const raft::ApplyMsg& msg, Nanos now, int64_t traced = -1);
  void Compacted(NodeId node, int64_t index);
  // The answers of GetState(), Start(), TransferLeadership(), and of a change of the members.
  void Says(NodeId node, int64_t term, bool leads, Nanos now);
  void Started(NodeId node, const raft::StartReply& reply, Nanos now);
  void Transferred(NodeId node, const Transfer& transfer);
  void Changed(NodeId node, const raft::StartReply& reply, Nanos now);

  const Life& operator[](NodeId node) const { return lives_[node]; }
  const std::deque<Round>& rounds() const { return rounds_; }  // the last ones, oldest first
  // The rounds that began before this moment may be missing. A sentence that says "no" or "never" about
  // elections must rest on VotesOf(), or on a time after this one.
  Nanos rounds_since() const { return rounds_since_; }
  // The candidates for which messages show a vote of the server in this term; itself if it has stood. Unlike
  // rounds(), this has all votes of thousands of terms.
  std::set<NodeId> VotesOf(NodeId voter, int64_t term) const;
  // The members entries that leaders have sent, by index.
  const std::map<int64_t, raft::Members>& members() const { return members_; }
  const LastMessage& last_message() const { return last_message_; }
  const std::array<int64_t, kRpcs>& calls() const { return calls_; }  // their number, by Rpc
  bool has_seen_call() const { return has_seen_call_; }               // of any method
  int64_t commands() const { return commands_; }                      // that leaders have taken

 private:
  void RequestLeft(const labrpc::Call& call, Rpc rpc, MessageReader& reader, Nanos now,
                   int64_t traced);
  void VoteLeft(SeenCall call, const SeenVote& vote);
  void AppendLeft(SeenCall call, const SeenAppend& append);
  void LeaderCalled(SeenCall call);
  void Arrived(const labrpc::Call& call, Rpc rpc, Nanos now);
  void Replied(SeenCall& call, Nanos now);
  void Returned(SeenCall& call, Nanos now);
  void Voted(NodeId voter, int64_t term, NodeId candidate);
  // A reply to a call that Find() does not know has left or arrived.
  void UnknownReplyMoved(const labrpc::Call& call, Rpc rpc, MessageReader& reader, Nanos now);
  // Null if the call is too old, or a duplicate.
  SeenCall* Find(const labrpc::Call& call, Rpc rpc);
  Round* ElectionOf(NodeId candidate, int64_t term);
  // Null if the server has led a later term.
  Office* OfficeOf(NodeId leader, int64_t term, Nanos now);
  void Reaches(NodeId node, int64_t term);
  void Holds(NodeId node, Position entry);
  void NoteLoss(NodeId node, const char* sign, Position entry);
  void NoteLogInReply(const SeenCall& call);

  const bool steady_;
  PerServer<Life> lives_;
  std::deque<Round> rounds_;
  Nanos rounds_since_ = 0;
  std::set<std::tuple<int64_t, NodeId, NodeId>> votes_;  // term, voter, candidate
  std::map<int64_t, raft::Members> members_;
  LastMessage last_message_;
  std::array<int64_t, kRpcs> calls_ = {};
  bool has_seen_call_ = false;
  int64_t commands_ = 0;
};

}  // namespace tests::diagnosis

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_RECENT_HISTORY_H_
