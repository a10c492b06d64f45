// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/raft.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "sim/check.h"

namespace raft {

// LAB_GUIDE begin
// Time constants. Send fewer than ten heartbeats per second. An election timeout lasts several
// heartbeats, so that one lost or late heartbeat does not depose the leader. See section 5.6:
// broadcast time << election timeout.
// LAB_GUIDE end

Raft::Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
           ApplyChannel* apply_channel, const Options& options)
    : peers_(std::move(peers)),
      me_(me),
      persister_(persister),
      apply_channel_(apply_channel),
      options_(options) {
  // Your code here (2A, 2C).
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);
  service.Handle("PreVote", this, &Raft::PreVote);
  service.Handle("RequestVoteNow", this, &Raft::RequestVoteNow);
  service.Handle("TimeoutNow", this, &Raft::TimeoutNow);
  labrpc::Serve(service);
  // LAB_GUIDE begin
  sim::Go("election timer", [this] { RunElectionTimer(); });
  sim::Go("applier", [this] { ApplyCommitted(); });
  // LAB_GUIDE end
}

Raft::StartResult Raft::Start(std::string command) {
  // Your code here (2B).
  return {};
}

// LAB_GUIDE begin
Raft::StartResult Raft::Append(std::string command) {
  // Your code here (2B).
  return {};
}

// LAB_GUIDE end
Raft::State Raft::GetState() {
  // Your code here (2A).
  return {};
}

// ---- 2A: terms and elections. ----

// LAB_GUIDE begin
std::set<int> Raft::Others() const {
  // Your code here (2A): all numbers from 0 to peers_.size() - 1, without me_.
  return {};
}

bool Raft::HasMajority(const std::set<int>& servers) const {
  // Your code here (2A). There are peers_.size() servers.
  return false;
}

void Raft::RunElectionTimer() {
  // Your code here (2A). Wait with sim::SleepFor; sim::Random draws the timeout.
}

void Raft::ResetElectionTimer() {
  // Your code here (2A).
}

void Raft::StartElection(bool leader_asked) {
  // Your code here (2A). Make the arguments here, under the lock. Then start one fiber per server:
  //   sim::Go("candidate", [this, peer, args] { AskForVote(peer, args); });
}

void Raft::AskForVote(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVote", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

void Raft::HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply) {
  // Your code here (2A). The state may have changed during the call. Is this server still a
  // candidate, and is it still in the term of the request (args.term)?
}

void Raft::BecomeLeader() {
  // Your code here (2A). A leader needs a fiber of its own:
  //   sim::Go("leader", [this, term] { Lead(term); });
}

void Raft::StepDown(int64_t term) {
  // Your code here (2A).
}

bool Raft::IsUpToDate(int64_t last_log_index, int64_t last_log_term) const {
  // Your code here (2B).
  return true;
}

// LAB_GUIDE end
RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  // Your code here (2A; the check of the candidate's log in 2B).
  return {};
}

// ---- 2B: replication and commitment. ----

// LAB_GUIDE begin
void Raft::Lead(int64_t term) {
  // Your code here (2A: heartbeats; 2B: entries).
}

void Raft::ReplicateTo(int peer) {
  // Your code here (2A: a heartbeat; 2B: entries; 2D: a snapshot). Make the arguments here, under
  // the lock. Then start a fiber for the call, with its own copy of the arguments:
  //   sim::Go("leader", [this, peer, args] { CallAppendEntries(peer, args); });
}

void Raft::CallAppendEntries(int peer, const AppendEntriesArgs& args) {
  const auto reply = peers_[peer].Call<AppendEntriesReply>("Raft.AppendEntries", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleAppendReply(peer, args, *reply);
}

void Raft::HandleAppendReply(int peer, const AppendEntriesArgs& args,
                             const AppendEntriesReply& reply) {
  // Your code here (2A: a newer term; 2B: the rest). The state may have changed during the call. Is
  // this server still the leader, and is it still in the term of the request (args.term)?
}

int64_t Raft::NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const {
  // Your code here (2B). Go back by one entry at first; later go faster, or Backup takes too long.
  return args.prev_log_index;
}

void Raft::AdvanceCommitIndex() {
  // Your code here (2B).
}

// LAB_GUIDE end
AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  // Your code here (2A: heartbeats; 2B: entries).
  return {};
}

// LAB_GUIDE begin
bool Raft::HoldsPrevious(const AppendEntriesArgs& args) const {
  // Your code here (2B).
  return true;
}

bool Raft::MergeEntries(const AppendEntriesArgs& args) {
  // Your code here (2B). Requests may arrive twice, late, and in any order. Keep the entries that
  // the log already holds, and keep all entries after them, unless there is a conflict.
  return false;
}

void Raft::ApplyCommitted() {
  // Your code here (2B). Never hold mu_ while you send.
}

ApplyMsg Raft::TakeNextToApply() {
  // Your code here (2B: commands; 2D: snapshots).
  return {};
}

// ---- 2C: persistence. ----

void Raft::Persist() {
  // Your code here (2C): persister_->Save(labgob::Encode(...)) with Figure 2's persistent state.
}

void Raft::Restore() {
  // Your code here (2C). Use labgob::Decode<...>(persister_->booted_state()). The booted state is
  // empty at the first boot.
}

// LAB_GUIDE end
// ---- 2D: snapshots. ----

void Raft::Snapshot(int64_t index, std::string snapshot) {
  // Your code here (2D).
}

// LAB_GUIDE begin
void Raft::CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) {
  // Your code here (2D).
}

// LAB_GUIDE end
InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  // Your code here (2D).
  return {};
}

// ---- 2E: steady leaders. ----

// LAB_GUIDE begin
bool Raft::HasLeader() const {
  // Your code here (2E).
  return false;
}

void Raft::StartPreVote() {
  // Your code here (2E). It looks much like StartElection(), but changes no persistent state:
  //   sim::Go("candidate", [this, peer, args] { AskForPreVote(peer, args); });
}

void Raft::AskForPreVote(int peer, const PreVoteArgs& args) {
  const absl::Time asked = sim::Now();
  const auto reply = peers_[peer].Call<PreVoteReply>("Raft.PreVote", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandlePreVoteReply(peer, args, *reply, asked);
}

void Raft::HandlePreVoteReply(int peer, const PreVoteArgs& args, const PreVoteReply& reply,
                              absl::Time asked) {
  // Your code here (2E). The state may have changed during the call. Has this server heard from a
  // leader since it asked, or is it in another term?
}

// LAB_GUIDE end
PreVoteReply Raft::PreVote(const PreVoteArgs& args) {
  // Your code here (2E).
  return {};
}

// LAB_GUIDE begin
bool Raft::ReachesMajority() const {
  // Your code here (2E).
  return true;
}

// LAB_GUIDE end
bool Raft::TransferLeadership(int successor) {
  // Your code here (2E).
  return false;
}

// LAB_GUIDE begin
bool Raft::IsHandingOver() const {
  // Your code here (2E).
  return false;
}

void Raft::FinishTransfer() {
  // Your code here (2E).
  //   sim::Go("leader", [this, peer, args] { CallTimeoutNow(peer, args); });
}

void Raft::CallTimeoutNow(int peer, const TimeoutNowArgs& args) {
  // The successor's requests for votes bring the news, so nobody needs the reply.
  peers_[peer].Call<TimeoutNowReply>("Raft.TimeoutNow", args);
}

// LAB_GUIDE end
TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  // Your code here (2E).
  return {};
}

// LAB_GUIDE begin
void Raft::AskForVoteNow(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVoteNow", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

// LAB_GUIDE end
RequestVoteReply Raft::RequestVoteNow(const RequestVoteArgs& args) {
  // Your code here (2E).
  return {};
}

// ---- 2F: changing members. ----

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  // Your code here (2F).
  return {};
}

// LAB_GUIDE begin
bool Raft::MayChangeMembers() const {
  // Your code here (2F).
  return false;
}

Raft::StartResult Raft::Adopt(const std::optional<Members>& members) {
  // Your code here (2F).
  return {};
}

Members Raft::LatestMembers() const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  // Your code here (2F).
  return {};
}

Members Raft::MembersAt(int64_t index) const {
  // Your code here (2F).
  return {};
}

bool Raft::MembersAreCommitted() const {
  // Your code here (2F).
  return true;
}

std::optional<Members> Raft::MembersAfter(Change change, int server) const {
  // Your code here (2F).
  return std::nullopt;
}

bool Raft::HasCaughtUp(int learner) const {
  // Your code here (2F).
  return false;
}

bool Raft::IsOut() const {
  // Your code here (2F).
  return false;
}

// LAB_GUIDE end
// ---- 2G: the joint phase. ----

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  // Your code here (2G).
  return {};
}

// LAB_GUIDE begin
std::optional<Members> Raft::JointMembers(const std::set<int>& voters) const {
  // Your code here (2G).
  return std::nullopt;
}

void Raft::EndJointPhase() {
  // Your code here (2G).
}

// LAB_GUIDE end
// ---- 2H: reads without log entries. ----

bool Raft::StartRead(std::string id) {
  // Your code here (2H). Return at once, and let another fiber wait.
  return false;
}

// LAB_GUIDE begin
std::optional<int64_t> Raft::AwaitReadIndex(int64_t term) {
  // Your code here (2H).
  return std::nullopt;
}

bool Raft::IsConfirmedSince(absl::Time moment) const {
  // Your code here (2H).
  return false;
}

// LAB_GUIDE end

}  // namespace raft
