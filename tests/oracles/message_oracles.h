// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the rules of Raft in every run. The oracles read the servers' messages by field name. A
// breach ends the run with one sentence in the paper's words. The sentence names the node, the
// term, the index and the two events that contradict each other.
//
// The oracles demand only properties that every correct Raft has, and each oracle gives its
// reasons. Slow fibers make this hard. A message may leave long after it was made, and after
// newer messages. A server may handle requests in another order than they arrived. So the oracles
// rely on three facts:
//
// - A server makes a reply after the request arrives and before the reply leaves.
// - Terms order the actions of a server: all actions in one term come before those in a later term.
// - A message is unknown to its receiver until it arrives, and promises nothing until it leaves.
//
// Correct Rafts break the following sentences, so they are not rules:
//
// - The leader_commit of a leader's messages never falls. (They may leave in another order.)
// - A leader saves its new entries before it sends them. (It may do both at once, but it counts
//   itself only after the save.)
// - An InstallSnapshot is saved before its reply. (The entries are committed without this server.)
// - A RequestVote is answered in its own term. (A server that believes in a current leader may
//   disregard it, section 6.)
// - Every leader shows itself. (It may create entries, and lose its term before it sends anything.)
// - A vote is saved after its RequestVote arrives. (A server may vote for a leader that it hears.)
//
// Every message needs all fields of Figure 2 and Figure 13. A student's own fields and RPCs change
// no rule, because otherwise they could switch it off. The grade mentions them (World::Remark).

#ifndef RAFTLAB_TESTS_ORACLES_MESSAGE_ORACLES_H_
#define RAFTLAB_TESTS_ORACLES_MESSAGE_ORACLES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "labrpc/network.h"
#include "raft/apply.h"
#include "raft/program.h"
#include "sim/failure.h"
#include "sim/world/world.h"
#include "tests/oracles/commit_oracle.h"
#include "tests/oracles/election_oracle.h"
#include "tests/oracles/log_oracle.h"
#include "tests/oracles/members_oracle.h"
#include "tests/oracles/own_calls.h"
#include "tests/oracles/promise_oracle.h"
#include "tests/oracles/recorder.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"
#include "tests/oracles/steady_oracle.h"
#include "tests/oracles/term_oracle.h"

namespace tests {

// Reports do not call a server the leader if it has shown no sign of it for this long.
inline constexpr sim::Nanos kLongestSilence = 2'000'000'000;

// The state of a server, as its messages show it.
struct Standing {
  int64_t term = 0;
  const char* role = "follower";
  std::optional<sim::NodeId> vote = {};     // in this term
  Position log_end = {};                    // index 0: not known
  std::optional<int64_t> most_commit = {};  // the largest commit index that it can have
  std::string ballot = {};                  // of Paxos; it replaces the term and the vote
};

// The rules of another protocol with the interface of Raft. The functions are those of
// MessageOracles.
class OtherRules {
 public:
  virtual ~OtherRules() = default;
  virtual void Moved(const labrpc::Call& call) = 0;
  virtual void Saved(sim::NodeId node) = 0;
  virtual void Applied(sim::NodeId node, const raft::ApplyMsg& msg) = 0;
  virtual void CheckElected(int64_t term, sim::NodeId node) = 0;
  virtual Standing StandingOf(sim::NodeId node, int64_t seen) const = 0;
  virtual void TookCommand(sim::NodeId /*node*/, int64_t /*index*/) {}
  virtual void SaysItFollows(sim::NodeId /*node*/) {}
  // The guess for a rule of Raft's table, in the words of this protocol. Empty: the rule's own.
  virtual std::string_view WhereToLook(const sim::Rule& /*rule*/) const { return {}; }
};

class MessageOracles {
 public:
  // With `steady`, the rules of stage 2E hold, too. `founders` is for 2F (members_oracle.h).
  MessageOracles(sim::World& world, const Servers& servers, bool steady = false,
                 const std::optional<std::set<int>>& founders = std::nullopt);
  // For a program of tests whose servers run no Raft: each cluster has these rules instead. Returns
  // true, for an initialiser.
  using MakeRules = std::unique_ptr<OtherRules> (*)(sim::World& world, const Servers& servers);
  static bool ReplaceRaft(MakeRules make) { return (make_other_ = make) != nullptr; }

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call);
  // REQUIRES: called for every save.
  void Persisted(sim::NodeId node) {
    saves_.Saved(node, Now());
    if (other_ != nullptr) other_->Saved(node);
    recorder_.Saved(node);
  }
  // The server has answered GetState().
  void Says(sim::NodeId node, int64_t term, bool leads);
  // REQUIRES: called after each boot.
  void Booted(sim::NodeId node) { recorder_.Booted(node); }
  // REQUIRES: called for every entry and snapshot that a server applies.
  void Applied(sim::NodeId node, const raft::ApplyMsg& msg);
  // The service may give its Raft a snapshot through `index` from now on.
  void Offered(sim::NodeId node, int64_t index) { promises_.Compacted(node, index); }
  // It gives this snapshot now.
  void Compacted(sim::NodeId node, int64_t index, int64_t term) {
    recorder_.Compacted(node, index, term);
  }

  // No server can have committed an entry after this index.
  int64_t MayBeCommittedThrough() const { return commits_.MayBeCommittedThrough(); }
  bool MayHaveWon(int64_t term, sim::NodeId node) const {
    return elections_.MayHaveWon(term, node);
  }
  // True if some AppendEntries has carried an entry.
  bool has_seen_entry() const { return logs_.has_seen_entry(); }
  // True if some AppendEntries has had a prevLogIndex above 0.
  bool has_seen_previous_entry() const { return logs_.has_seen_previous_entry(); }

  // Describes the first reply with an older term than its request; empty if there was none.
  const std::optional<sim::Failure>& old_reply() const { return terms_.old_reply(); }

  // For reports. `seen` is a term that other sources report.
  Standing StandingOf(sim::NodeId node, int64_t seen) const;

  // Null if the servers run Raft.
  const OtherRules* other_rules() const { return other_.get(); }
  // It keeps the last AppendEntries, so a second user of a message does not decode it again.
  MessageReader& reader() { return reader_; }

  // Numbers a new event. Callers of TookCommand need it.
  Moment Now() { return MomentNow(world_, events_++); }
  // Start() was called on this server at `asked`. It has returned that the server leads `term`, and
  // that the command is at `index`.
  void TookCommand(sim::NodeId node, int64_t term, int64_t index, Moment asked,
                   const std::string& command);
  // TransferLeadership() is about to be called on this server.
  void AskedToTransfer(sim::NodeId node) {
    if (steady_.has_value()) steady_->AskedToTransfer(node);
  }
  // ChangeMembers() or ReplaceVoters() is about to be called on this server.
  void AskedToChange(sim::NodeId node, ChangeOfMembers step) {
    members_.AskedToChange(node, std::move(step));
  }
  // It has returned what Start() returns. It was called at `asked`.
  void AnsweredChange(sim::NodeId node, const raft::StartReply& reply, Moment asked);
  // The server claims to lead `term`.
  void CheckElected(int64_t term, sim::NodeId node);

 private:
  // A request that has arrived and has no reply yet.
  struct Request {
    std::optional<SeenVote> vote;
    std::shared_ptr<const SeenAppend> append;
    std::optional<SeenSnapshot> snapshot;
    Moment arrived;
    TermOracle::Known term;  // the receiver's term at that moment

    // The last index that a leader's request covers. REQUIRES: it asks for no vote.
    int64_t through() const {
      return append != nullptr ? append->through() : snapshot->last_included_index;
    }
    // The term in the request.
    int64_t asked() const {
      return vote.has_value() ? vote->term : append != nullptr ? append->term : snapshot->term;
    }
  };
  struct Server {
    int life = 0;
    std::map<uint64_t, Request> requests;  // by call id
    bool has_dropped = false;              // some of them, because they were too many
    // When the server last heard from a leader, led itself, or booted.
    sim::Nanos leader_at = 0;
    std::optional<sim::Nanos> led_at =
        {};             // its last sign of leading, unless it has denied it since
    int64_t heard = 0;  // newest term of any reply that has arrived since the last GetState()
  };

  // Ends all checks after the first broken rule, if the run looks only for symptoms. An exception
  // leaves the check, as Fail does otherwise. It crosses only frames of the oracles.
  void Watch(absl::FunctionRef<void()> check);
  void Check(const labrpc::Call& call);
  void Check(sim::NodeId node, const raft::ApplyMsg& msg);
  Server& Of(sim::NodeId node);
  // The arguments of the call, or nothing if it is no RPC of the paper.
  std::optional<Request> Read(const labrpc::Call& call);
  void RequestLeft(const labrpc::Call& call, Moment now);
  void RequestArrived(const labrpc::Call& call, Moment now);
  // The request of an RPC that no oracle reads leaves or arrives.
  void OwnRequestMoved(const labrpc::Call& call);
  void ReplyLeft(const labrpc::Call& call, Moment now);
  void ReplyArrived(const labrpc::Call& call, Moment now);
  void VoteRequestLeft(const labrpc::Call& call, Moment now);
  void AppendRequestLeft(const labrpc::Call& call, Moment now);
  void SnapshotRequestLeft(const labrpc::Call& call, Moment now);
  void VoteReplyLeft(const labrpc::Call& call, const Request& request, Moment now);
  void VoteGranted(const labrpc::Call& call, const Request& request, Moment now);
  void AppendReplyLeft(const labrpc::Call& call, const Request& request, Moment now);
  void SnapshotReplyLeft(const labrpc::Call& call, const Request& request, Moment now);
  void Led(const labrpc::Call& call, int64_t term, Moment now);
  void Answered(const labrpc::Call& call, const Request& request, int64_t asked, int64_t answered,
                bool may_disregard, Moment now);
  // A follower's successful reply leaves.
  void Acknowledged(const labrpc::Call& call, const SeenAppend& append, Moment now);
  // A server that believes in a current leader may ignore vote requests (section 6).
  bool MayBelieveInLeader(sim::NodeId node, int64_t term) const;
  // Returns the arguments decoded when the call left. Decodes them again if that was long ago.
  std::shared_ptr<const SeenAppend> AppendOf(const labrpc::Call& call);

  static inline MakeRules make_other_ = nullptr;

  sim::World& world_;
  bool is_silent_ = false;
  std::unique_ptr<OtherRules> other_;
  uint64_t events_ = 1;  // the number of the next event
  MessageReader reader_;
  Recorder recorder_;
  Saves saves_;
  TermOracle terms_;
  LogOracle logs_;
  MembersOracle members_;
  ElectionOracle elections_;
  CommitOracle commits_;
  PromiseOracle promises_;
  OwnCalls own_calls_;
  std::optional<SteadyOracle> steady_;
  PerServer<Server> servers_;
  std::map<uint64_t, std::shared_ptr<const SeenAppend>> sent_;  // by call id; only the newest
  std::map<uint64_t, int64_t> replies_;                         // by call id; terms of the newest
  int64_t last_applied_ = 0;                                    // by any server
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_MESSAGE_ORACLES_H_
