// Part of Raftlab, under the MIT License (see LICENSE).
//
// One Raft server. Sections and figures refer to "In Search of an Understandable Consensus
// Algorithm (Extended Version)", Ongaro and Ousterhout, 2014.
//
// Fibers: one fiber runs the election timer, and one applies committed entries. A leader has one
// more fiber while it leads. Each outgoing call and each incoming request has its own fiber. `mu_`
// guards the state that all fibers share. No fiber holds `mu_` while it waits, except during a save
// to the disk. After every wait the state may have changed, so check it again.

#ifndef RAFTLAB_RAFT_RAFT_H_
#define RAFTLAB_RAFT_RAFT_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/log.h"
#include "raft/members.h"
#include "raft/messages.h"
#include "raft/options.h"
#include "raft/persister.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace raft {

// Figure 2, "Persistent state on all servers".
struct PersistentState {
  int64_t current_term = 0;
  int voted_for = -1;  // nobody
  Log log;
};
BOOST_DESCRIBE_STRUCT(PersistentState, (), (current_term, voted_for, log))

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

  // If this server is the leader, begins to replicate the command. If the leader crashes or loses
  // an election, the command may get lost. Committed commands appear in the apply channel.
  StartResult Start(std::string command) ABSL_LOCKS_EXCLUDED(mu_);

  // The current term, and whether this server believes that it is the leader.
  State GetState() ABSL_LOCKS_EXCLUDED(mu_);

  // Compacts the log through `index` (section 7). `snapshot` is the service's state after the entry
  // at `index`, which the service has received. Older snapshots are ignored.
  void Snapshot(int64_t index, std::string snapshot) ABSL_LOCKS_EXCLUDED(mu_);

  // 2E: if this server is the leader, begins to hand its leadership to `successor`. Returns false
  // if this is not possible. Start() refuses commands until `successor` leads, or until an election
  // timeout has passed in vain.
  bool TransferLeadership(int successor) ABSL_LOCKS_EXCLUDED(mu_);

  // 2F: if this server is the leader, begins to change the cluster by one server. The change is an
  // entry in the log, at the returned index. The index is 0 if the change makes no sense, or if it
  // is too early for it.
  StartResult ChangeMembers(Change change, int server) ABSL_LOCKS_EXCLUDED(mu_);

  // 2G: if this server is the leader, begins to replace all voters by these at once. Each of them is
  // a voter already, or a learner that has caught up. Returns what ChangeMembers() returns.
  StartResult ReplaceVoters(const std::set<int>& voters) ABSL_LOCKS_EXCLUDED(mu_);

  // 2H: if this server is the leader, begins a read and returns true. The answer appears in the
  // apply channel, as kRead with this id. If the server stops leading, there may be no answer.
  bool StartRead(std::string id) ABSL_LOCKS_EXCLUDED(mu_);

  // --- The RPCs of Figure 2 and Figure 13, on the side of the receiver. ---

  RequestVoteReply RequestVote(const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  AppendEntriesReply AppendEntries(const AppendEntriesArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  InstallSnapshotReply InstallSnapshot(const InstallSnapshotArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  // --- The RPCs of 2E, on the side of the receiver. ---

  PreVoteReply PreVote(const PreVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  RequestVoteReply RequestVoteNow(const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  TimeoutNowReply TimeoutNow(const TimeoutNowArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  enum class Role { kFollower, kCandidate, kLeader };

  // --- 2A: terms and elections (section 5.2). ---

  // All servers of the cluster but this one.
  std::set<int> Others() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if more than half of the cluster's servers are among these.
  bool HasMajority(const std::set<int>& servers) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The election timer's fiber. Starts an election whenever the timer expires. Never returns.
  void RunElectionTimer();
  // Restarts the timer with a new random timeout.
  void ResetElectionTimer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Figure 2, Rules for Candidates, rule 1. `leader_asked` is for 2E: a TimeoutNow is the reason.
  void StartElection(bool leader_asked = false) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Asks one server for its vote and waits for the reply. Runs on its own fiber.
  void AskForVote(int peer, const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  void HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Starts to lead this term: Figure 2, volatile state on leaders, and Rules for Leaders, rule 1.
  void BecomeLeader() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Becomes a follower in `term`. If the term is new: Figure 2, Rules for All Servers, rule 2.
  void StepDown(int64_t term) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if a candidate's log is at least as up-to-date as this server's log (section 5.4.1).
  bool IsUpToDate(int64_t last_log_index, int64_t last_log_term) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- 2B: replication (section 5.3) and commitment (section 5.4). ---

  // Adds a command to this leader's log. Returns what Start() returns.
  StartResult Append(std::string command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The leader's fiber. Brings every follower up to date at each heartbeat and after each new
  // entry. Returns when this server no longer leads `term`.
  void Lead(int64_t term) ABSL_LOCKS_EXCLUDED(mu_);
  // Sends the follower one AppendEntries: the entries that it lacks, or a heartbeat. Sends one
  // InstallSnapshot if those entries are compacted. Does not wait for the reply.
  void ReplicateTo(int peer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void CallAppendEntries(int peer, const AppendEntriesArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  void HandleAppendReply(int peer, const AppendEntriesArgs& args, const AppendEntriesReply& reply)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The next index to try after a follower has refused AppendEntries.
  int64_t NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Figure 2, Rules for Leaders, rule 4.
  void AdvanceCommitIndex() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Figure 2, AppendEntries receiver, rule 2. True if the log has the entry before the new ones.
  bool HoldsPrevious(const AppendEntriesArgs& args) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Figure 2, AppendEntries receiver, rules 3 and 4. True if the log has changed.
  bool MergeEntries(const AppendEntriesArgs& args) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The applier's fiber. Sends committed entries to the service in order. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  // Advances last_applied_ and returns the next step for the service.
  ApplyMsg TakeNextToApply() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- 2C: persistence. ---

  // Saves the persistent state. Call it after each change, and keep the mutex until it returns.
  // Then no message that depends on the change can leave this server before the save.
  void Persist() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Restores the state that this server saved before a crash, if any.
  void Restore() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- 2D: snapshots (section 7). ---

  void CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  // --- 2E: steady leaders. The sections are those of Ongaro's dissertation. ---

  // True if this server leads, or if it has heard from its leader within the shortest election
  // timeout. Such a server is loyal: it helps no candidate (section 4.2.3).
  bool HasLeader() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The election timer has expired. Asks all others whether they would vote for this server, and
  // starts an election only if a majority would (section 9.6).
  void StartPreVote() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Asks one server and waits for the reply. Runs on its own fiber.
  void AskForPreVote(int peer, const PreVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // The question left at `asked`.
  void HandlePreVoteReply(int peer, const PreVoteArgs& args, const PreVoteReply& reply,
                          absl::Time asked) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if a majority has answered this leader within the longest election timeout (section 6.2).
  bool ReachesMajority() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True while this leader tries to hand over (section 3.10).
  bool IsHandingOver() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Sends TimeoutNow to the successor if its log has all entries of this leader.
  void FinishTransfer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void CallTimeoutNow(int peer, const TimeoutNowArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // Like AskForVote, in an election that the leader has asked for.
  void AskForVoteNow(int peer, const RequestVoteArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

  // --- 2F: changing members. The sections are those of Ongaro's dissertation. ---

  // The members as of `index`: those of the last members entry up to there. Without one, those of
  // the snapshot, or the founders.
  Members MembersAt(int64_t index) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The members that count now: the latest in the log, committed or not (section 4.1).
  Members LatestMembers() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if the last change is over: its members are committed, and there is no joint phase.
  bool MembersAreCommitted() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if this server is a leader that may begin a change now.
  bool MayChangeMembers() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Appends these members to this leader's log. Without members, the change is refused. Returns what
  // ChangeMembers() returns.
  StartResult Adopt(const std::optional<Members>& members) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The members after this change, or nothing if it makes no sense now.
  std::optional<Members> MembersAfter(Change change, int server) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if the learner answers, and has all committed entries (section 4.2.1).
  bool HasCaughtUp(int learner) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // True if this server is no voter, and knows that this is committed. Then it neither leads nor
  // begins an election (section 4.2.2).
  bool IsOut() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- 2G: the joint phase (section 6 of the paper; section 4.3 of the dissertation). ---

  // The members while these voters replace those of now, or nothing if one of them is not ready.
  std::optional<Members> JointMembers(const std::set<int>& voters) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // If this leader's log ends in a joint phase that is committed, the new voters go on alone.
  void EndJointPhase() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // --- 2H: reads without log entries (section 6.4 of the dissertation). ---

  // Waits until this leader's commit index covers all entries that were committed before the call.
  // Returns that index, or nothing if the server no longer leads `term`.
  std::optional<int64_t> AwaitReadIndex(int64_t term) ABSL_LOCKS_EXCLUDED(mu_);
  // True if a majority has answered requests that left after `moment`.
  bool IsConfirmedSince(absl::Time moment) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  Persister* const persister_;
  ApplyChannel* const apply_channel_;
  const Options options_;

  sim::Mutex mu_;
  // Figure 2, persistent state: Persist() after each change.
  PersistentState persistent_ ABSL_GUARDED_BY(mu_);

  // Figure 2, volatile state on all servers.
  int64_t commit_index_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t last_applied_ ABSL_GUARDED_BY(mu_) = 0;
  Role role_ ABSL_GUARDED_BY(mu_) = Role::kFollower;
  absl::Time election_deadline_ ABSL_GUARDED_BY(mu_);
  sim::CondVar commit_advanced_;  // commit_index_ > last_applied_

  // The servers that have voted for this candidate in the current term.
  std::set<int> votes_ ABSL_GUARDED_BY(mu_);

  // Figure 2, volatile state on leaders, indexed by server.
  std::vector<int64_t> next_index_ ABSL_GUARDED_BY(mu_);
  std::vector<int64_t> match_index_ ABSL_GUARDED_BY(mu_);
  sim::CondVar log_grew_;

  // 2E. None of this survives a crash.
  absl::Time leader_heard_ ABSL_GUARDED_BY(mu_) = absl::InfinitePast();  // in this term
  std::set<int> pre_votes_ ABSL_GUARDED_BY(mu_);           // servers that would vote for this one
  std::vector<absl::Time> answered_ ABSL_GUARDED_BY(mu_);  // a leader's last answer of each server
  int successor_ ABSL_GUARDED_BY(mu_) = -1;
  absl::Time transfer_ends_ ABSL_GUARDED_BY(mu_) = absl::InfinitePast();

  // 2H. For each server, the time at which its newest answered AppendEntries left.
  std::map<int, absl::Time> confirmed_ ABSL_GUARDED_BY(mu_);
  sim::CondVar answer_came_;
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_RAFT_H_
