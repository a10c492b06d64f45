// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PC] A replicated log on Multi-Paxos, with the interface of raft::Raft. One server leads. It runs
// phase 1 once for all slots, and then only phase 2 for each command. The sections are those of
// "Paxos Made Simple" (Lamport, 2001).
//
//   paxos_log.cc         the service's side: commands come in, and chosen commands go out
//   log_election.cc      phase 1
//   log_replication.cc   phase 2
//   log_persistence.cc   the disk, and snapshots

#ifndef RAFTLAB_PAXOS_PAXOS_LOG_H_
#define RAFTLAB_PAXOS_PAXOS_LOG_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "paxos/log_messages.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "sim/mutex.h"

namespace paxos {

// The memory of an acceptor. A crash must not erase it.
struct PersistentLog {
  Ballot promised;                    // it refuses all lower ballots, in all slots
  std::map<int64_t, Entry> accepted;  // by slot; there may be holes
  int64_t forgotten_through = 0;      // the snapshot has the effect of these slots

  int64_t last() const { return accepted.empty() ? forgotten_through : accepted.rbegin()->first; }
};
BOOST_DESCRIBE_STRUCT(PersistentLog, (), (promised, accepted, forgotten_through))

class PaxosLog {
 public:
  // ---- The interface of Raft. raft/raft.h has the details. ----

  // Raft's index is the number of a slot. Raft's term is a ballot as one number (TermOf() below).
  struct StartResult {
    bool is_leader = false;
    int64_t index = 0;
    int64_t term = 0;
  };
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };
  PaxosLog(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
           raft::ApplyChannel* apply_channel);
  PaxosLog(const PaxosLog&) = delete;
  PaxosLog& operator=(const PaxosLog&) = delete;
  StartResult Start(std::string command) ABSL_LOCKS_EXCLUDED(mu_);
  State GetState() ABSL_LOCKS_EXCLUDED(mu_);
  void Snapshot(int64_t index, std::string snapshot) ABSL_LOCKS_EXCLUDED(mu_);

  // ---- The messages, on the side of the acceptor. ----

  PrepareLogReply Prepare(const PrepareLogArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  AcceptLogReply Accept(const AcceptLogArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // Two servers never have the same term, as they never have the same ballot.
  int64_t TermOf(const Ballot& ballot) const {
    return ballot.round * static_cast<int64_t>(peers_.size()) + ballot.server + 1;
  }
  bool IsMajority(size_t servers) const { return 2 * servers > peers_.size(); }

  // ---- Phase 1, once for all slots. ----

  // Begins phase 1 whenever this server has not heard from a leader for a while. Runs on its own
  // fiber.
  void RunTimer() ABSL_LOCKS_EXCLUDED(mu_);
  void ResetTimer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Takes a new ballot, and asks all other servers for their promises.
  void StartPhase1() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void AskForPromise(int peer, const PrepareLogArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // Section 2.2, phase 2(a): of all proposals for a slot, the one with the highest ballot counts.
  void MergePromise(const PrepareLogReply& promise) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // A majority has promised. Proposes a value for each slot that earlier leaders have not finished.
  void BecomeLeader() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Promises the ballot, and follows its server. REQUIRES: this server has promised no higher one.
  void Follow(const Ballot& ballot) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- Phase 2, for each command. ----

  // Proposes a command for a slot. This server's own acceptor is the first one to accept it.
  void Propose(int64_t slot, Command command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Sends heartbeats while this server leads with this ballot. They also repeat lost proposals.
  // Runs on its own fiber.
  void Lead(Ballot ballot) ABSL_LOCKS_EXCLUDED(mu_);
  // Sends the proposals for all slots from `first` on.
  void SendFrom(int64_t first, int peer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void AskToAccept(int peer, const AcceptLogArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // A slot is chosen when a majority has accepted it with this leader's ballot.
  void CountAcceptors() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The last slot before the first one that this server lacks. A slot is there if it is known to be
  // chosen, or accepted with the promised ballot.
  int64_t AcceptedThrough() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- The service above. ----

  // All slots up to this one are chosen.
  void Choose(int64_t through) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Sends the chosen commands to the service, in order. Runs on its own fiber.
  void ApplyChosen() ABSL_LOCKS_EXCLUDED(mu_);
  raft::ApplyMsg TakeNextToApply() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- The disk, and snapshots. ----

  // Another server has forgotten slots. Takes its snapshot if this server lacks one of them.
  void Install(const Forgotten& forgotten) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Saves the persistent state. Call it after each change, and keep the mutex until it returns.
  void Save() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Restores the state that this server saved before a crash, if any.
  void Restore() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- The state. ----

  enum class Role { kFollower, kPreparing, kLeader };

  const std::vector<labrpc::ClientEnd> peers_;
  const int me_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;

  sim::Mutex mu_;
  PersistentLog log_ ABSL_GUARDED_BY(mu_);  // Save() after each change
  Role role_ ABSL_GUARDED_BY(mu_) = Role::kFollower;
  absl::Time deadline_ ABSL_GUARDED_BY(mu_);  // phase 1 begins then
  int64_t chosen_through_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t applied_through_ ABSL_GUARDED_BY(mu_) = 0;
  sim::CondVar chosen_grew_;

  // Phase 1: the number of promises, and the highest proposal that they name for each slot.
  size_t promises_ ABSL_GUARDED_BY(mu_) = 0;
  std::map<int64_t, Entry> found_ ABSL_GUARDED_BY(mu_);

  // Phase 2, by server: the last slot before the first one that it lacks, as far as this leader
  // knows.
  std::vector<int64_t> accepted_through_ ABSL_GUARDED_BY(mu_);
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PAXOS_LOG_H_
