// Part of Raftlab, under the MIT License (see LICENSE).
//
// One Raft server. Sections and figures refer to "In Search of an Understandable Consensus
// Algorithm (Extended Version)", Ongaro and Ousterhout, 2014. A tag in square brackets names the
// stage that adds a statement, a declaration or a section.
//
// Fibers: one fiber runs the election timer, and a leader has one more while it leads. Each outgoing
// call and each incoming request has its own fiber. `mu_` guards the state that all fibers share. No
// fiber holds `mu_` while it waits for another server. After every wait the state may have changed,
// so check it again.

#ifndef RAFTLAB_RAFT_RAFT_H_
#define RAFTLAB_RAFT_RAFT_H_

#include <cstdint>
#include <optional>  // [2F]
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"  // [2B]
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/log.h"
#include "raft/membership.h"  // [2F]
#include "raft/messages.h"
#include "raft/options.h"
#include "raft/persister.h"
#include "raft/progress.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace raft {

// Figure 2, "Persistent state on all servers".
struct PersistentState {
  int64_t current_term = 0;
  int voted_for = -1;  // nobody
  Log log;             // [2B]
};
BOOST_DESCRIBE_STRUCT(PersistentState, (), (current_term, voted_for, log))  // [2C]

class Raft {
 public:
  // The result of Start().
  struct StartResult {
    bool is_leader = false;  // if false, the command was ignored
    int64_t index = 0;       // where the command will appear if it is ever committed
    int64_t term = 0;        // the current term
  };
  // The result of GetState().
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };

  // Creates server `me` of `peers.size()`. `peers[i]` is the connection to server i, and
  // `peers[me]` is not needed. The server resumes from the persister's state and starts its own
  // fibers. The constructor must return at once. Both pointers outlive the server.
  Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
       ApplyChannel* apply_channel, const Options& options = {});
  Raft(const Raft&) = delete;
  Raft& operator=(const Raft&) = delete;

  // --- For the service above. Each method may be called at any time and returns at once. ---

  // The current term, and whether this server believes that it is the leader.
  State GetState() ABSL_LOCKS_EXCLUDED(mu_);

  // If this server is the leader, begins to replicate the command. If the leader crashes or loses
  // an election, the command may get lost. Committed commands appear in the apply channel.
  StartResult Start(std::string command) ABSL_LOCKS_EXCLUDED(mu_);

  // Compacts the log through `index` (section 7). `snapshot` is the service's state after the entry
  // at `index`, which the service has received. Older snapshots are ignored.
  void Snapshot(int64_t index, std::string snapshot) ABSL_LOCKS_EXCLUDED(mu_);

  // [2E] If this server is the leader, begins to hand its leadership to `successor`. Returns false
  // if this is not possible. Start() refuses commands until `successor` leads, or until an election
  // timeout has passed in vain.
  bool TransferLeadership(int successor) ABSL_LOCKS_EXCLUDED(mu_);

  // [2F] If this server is the leader, begins to change the cluster by one server. The change is an
  // entry in the log, at the returned index. The index is 0 if the change makes no sense, or if it
  // is too early for it.
  StartResult ChangeMembers(Change change, int server) ABSL_LOCKS_EXCLUDED(mu_);

  // [2G] If this server is the leader, begins to replace all voters by these at once. Each of them is
  // a voter already, or a learner that has caught up. Returns what ChangeMembers() returns.
  StartResult ReplaceVoters(const std::set<int>& voters) ABSL_LOCKS_EXCLUDED(mu_);

  // [2H] If this server is the leader, begins a read and returns true. The answer appears in the
  // apply channel, as kRead with this id. If the server stops leading, there may be no answer.
  bool StartRead(std::string id) ABSL_LOCKS_EXCLUDED(mu_);

  // --- The RPCs, on the side of the receiver. ---

  RequestVoteReply RequestVote(const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  AppendEntriesReply AppendEntries(const AppendEntriesArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  // --- [2D] The RPC of Figure 13. ---

  InstallSnapshotReply InstallSnapshot(const InstallSnapshotArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  // --- [2E] The RPCs of steady leaders. ---

  PreVoteReply PreVote(const PreVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  RequestVoteReply RequestVoteNow(const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  TimeoutNowReply TimeoutNow(const TimeoutNowArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // Each method is explained at its definition.

  // --- Terms and majorities: raft.cc. ---
  void StepDown(int64_t term) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void FollowLeader(int64_t term) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  std::set<int> Others() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool HasMajority(const std::set<int>& servers) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- Elections: election.cc. ---
  void RunElectionTimer();
  void ResetElectionTimer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void StartElection(const char* rpc = "Raft.RequestVote") ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void BecomeCandidate() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  RequestVoteArgs VoteRequest() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void AskForVote(int peer, const char* rpc, const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  void HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void BecomeLeader() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool IsUpToDate(int64_t last_log_index, int64_t last_log_term) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- Heartbeats: replication.cc. ---
  void Lead(int64_t term) ABSL_LOCKS_EXCLUDED(mu_);
  void ReplicateTo(int peer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void CallAppendEntries(int peer, const AppendEntriesArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  void HandleAppendReply(int peer, const AppendEntriesArgs& args, const AppendEntriesReply& reply)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2B] Entries: replication.cc. ---
  StartResult Append(std::string command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  int64_t NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool HoldsPrevious(const AppendEntriesArgs& args) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  AppendEntriesReply DescribeConflict(const AppendEntriesArgs& args) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool MergeEntries(const AppendEntriesArgs& args) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2B] Commitment: commit.cc. ---
  void AdvanceCommitIndex() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool HoldsForMajority(absl::FunctionRef<bool(const Progress&)> condition) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void FollowCommitIndex(const AppendEntriesArgs& args) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  ApplyMsg TakeNextToApply() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2C] Persistence: persistence.cc. ---
  void Persist() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Restore() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2D] Snapshots: snapshot.cc. ---
  void SendSnapshot(int peer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  ApplyMsg TakeSnapshotToApply() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2E] Steady leaders: leadership.cc. ---
  void HandleSteadyRpcs(labrpc::Service* service);
  bool HasLeader() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void StartPreVote() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void AskForPreVote(int peer, const PreVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  void NoteAnswer(int peer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool IsHandingOver() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void FinishTransfer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2F] Changing members: changes.cc. ---
  Membership CurrentMembership() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Members MembersAt(int64_t index) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  StartResult Propose(const std::optional<Members>& members) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void ContinueChange() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  StartResult Adopt(const Members& members) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- [2H] Reads without log entries: reads.cc. ---
  std::optional<int64_t> AwaitReadIndex(int64_t term) ABSL_LOCKS_EXCLUDED(mu_);
  void NoteConfirmation(int peer, absl::Time sent) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- The state. ---
  enum class Role { kFollower, kCandidate, kLeader };

  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  Persister* const persister_;
  ApplyChannel* const apply_channel_;
  const Options options_;

  sim::Mutex mu_;
  PersistentState persistent_ ABSL_GUARDED_BY(mu_);
  Role role_ ABSL_GUARDED_BY(mu_) = Role::kFollower;
  absl::Time election_deadline_ ABSL_GUARDED_BY(mu_);
  std::set<int> votes_ ABSL_GUARDED_BY(mu_);  // for this candidate, in the current term
  sim::CondVar send_now_;                     // the leader does not wait for the next heartbeat

  // --- [2B] Figure 2, volatile state. ---
  int64_t commit_index_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t last_applied_ ABSL_GUARDED_BY(mu_) = 0;
  sim::CondVar commit_advanced_;                         // commit_index_ > last_applied_
  std::vector<Progress> progress_ ABSL_GUARDED_BY(mu_);  // a leader's, indexed by server

  // --- [2E] The state of steady leaders. None of it survives a crash. ---
  struct Contact {
    int64_t term = 0;
    absl::Time time = absl::InfinitePast();
  };
  struct Transfer {
    int64_t term = 0;
    int to = -1;  // the successor
    absl::Time ends = absl::InfinitePast();
  };
  Contact leader_heard_ ABSL_GUARDED_BY(mu_);     // the last request of a leader
  std::set<int> pre_votes_ ABSL_GUARDED_BY(mu_);  // servers that would vote for this one
  Transfer transfer_ ABSL_GUARDED_BY(mu_);        // the last one that this server has begun

  // --- [2H] The state of reads. ---
  sim::CondVar answer_came_;
};

// [2F] Entries and snapshots may contain Raft's own data. The service must not take it for its own.
void HideOwnData(ApplyMsg* message);

}  // namespace raft

#endif  // RAFTLAB_RAFT_RAFT_H_
