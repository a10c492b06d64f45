// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/raft.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "sim/check.h"

namespace raft {

// Time constants. Send fewer than ten heartbeats per second. An election timeout lasts several
// heartbeats, so that one lost or late heartbeat does not depose the leader. See section 5.6:
// broadcast time << election timeout.
constexpr absl::Duration kHeartbeatInterval = absl::Milliseconds(110);
constexpr absl::Duration kShortestElectionTimeout = absl::Milliseconds(350);
constexpr absl::Duration kLongestElectionTimeout = absl::Milliseconds(700);

// The maximum number of entries in one AppendEntries. Without a limit, a follower that is far
// behind or unreachable would get the whole backlog again and again.
constexpr int64_t kMostEntries = 128;

Raft::Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
           ApplyChannel* apply_channel, const Options& options)
    : peers_(std::move(peers)),
      me_(me),
      persister_(persister),
      apply_channel_(apply_channel),
      options_(options) {
  {
    sim::MutexLock lock(&mu_);
    Restore();
    ResetElectionTimer();
  }
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);
  service.Handle("PreVote", this, &Raft::PreVote);
  service.Handle("RequestVoteNow", this, &Raft::RequestVoteNow);
  service.Handle("TimeoutNow", this, &Raft::TimeoutNow);
  labrpc::Serve(service);
  sim::Go("election timer", [this] { RunElectionTimer(); });
  sim::Go("applier", [this] { ApplyCommitted(); });
}

Raft::StartResult Raft::Start(std::string command) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || IsHandingOver())
    return {.is_leader = false, .index = 0, .term = persistent_.current_term};
  return Append(std::move(command));
}

Raft::StartResult Raft::Append(std::string command) {
  persistent_.log.entries.push_back(
      {.term = persistent_.current_term, .command = std::move(command)});
  Persist();
  const int64_t index = persistent_.log.last_index();
  sim::Log(sim::Topic::kLogs, "append %d/%d", persistent_.current_term, index);
  match_index_[me_] = index;
  AdvanceCommitIndex();  // a cluster of one commits at once
  log_grew_.WakeAll();
  return {.is_leader = true, .index = index, .term = persistent_.current_term};
}

Raft::State Raft::GetState() {
  sim::MutexLock lock(&mu_);
  return {.term = persistent_.current_term, .is_leader = role_ == Role::kLeader};
}

// ---- 2A: terms and elections. ----

std::set<int> Raft::Others() const {
  std::set<int> others = LatestMembers().voters;
  others.merge(LatestMembers().learners);
  others.merge(LatestMembers().old_voters);
  others.erase(me_);
  return others;
}

bool Raft::HasMajority(const std::set<int>& servers) const {
  const auto is_majority_of = [&servers](const std::set<int>& voters) {
    const auto present =
        std::ranges::count_if(voters, [&servers](int voter) { return servers.contains(voter); });
    return 2 * present > std::ssize(voters);
  };
  const Members members = LatestMembers();
  if (!members.old_voters.empty() && !is_majority_of(members.old_voters)) return false;
  return is_majority_of(members.voters);
}

void Raft::RunElectionTimer() {
  while (true) {
    absl::Duration left;
    {
      sim::MutexLock lock(&mu_);
      if (role_ == Role::kLeader) {
        ResetElectionTimer();  // a leader needs no election timeout
      } else if (sim::Now() >= election_deadline_) {
        options_.steady ? StartPreVote() : StartElection();
      }
      left = election_deadline_ - sim::Now();
    }
    sim::SleepFor(left);
  }
}

void Raft::ResetElectionTimer() {
  election_deadline_ =
      sim::Now() + sim::Random::Duration(kShortestElectionTimeout, kLongestElectionTimeout);
}

void Raft::StartElection(bool leader_asked) {
  role_ = Role::kCandidate;
  ++persistent_.current_term;
  persistent_.voted_for = me_;
  Persist();
  ResetElectionTimer();
  votes_ = {me_};
  sim::Log(sim::Topic::kRole, "candidate term=%d", persistent_.current_term);
  if (HasMajority(votes_)) return BecomeLeader();  // a cluster of one
  const RequestVoteArgs args{.term = persistent_.current_term,
                             .candidate_id = me_,
                             .last_log_index = persistent_.log.last_index(),
                             .last_log_term = persistent_.log.last_term()};
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, args, leader_asked] {
      leader_asked ? AskForVoteNow(peer, args) : AskForVote(peer, args);
    });
  }
}

void Raft::AskForVote(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVote", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

void Raft::HandleVoteReply(int peer, const RequestVoteArgs& args, const RequestVoteReply& reply) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The state may have changed during the call. Votes for an earlier election do not count.
  if (role_ != Role::kCandidate || persistent_.current_term != args.term) return;
  if (!reply.vote_granted) return;
  votes_.insert(peer);
  sim::Log(sim::Topic::kVote, "term=%d from n%d votes=%d/%d", args.term, peer, votes_.size(),
           peers_.size());
  if (HasMajority(votes_)) BecomeLeader();
}

void Raft::BecomeLeader() {
  role_ = Role::kLeader;
  next_index_.assign(peers_.size(), persistent_.log.last_index() + 1);
  match_index_.assign(peers_.size(), 0);
  match_index_[me_] = persistent_.log.last_index();
  answered_.assign(peers_.size(), sim::Now());
  transfer_ends_ = absl::InfinitePast();
  sim::Log(sim::Topic::kRole, "leader term=%d votes=%d/%d", persistent_.current_term, votes_.size(),
           peers_.size());
  sim::Go("leader", [this, term = persistent_.current_term] { Lead(term); });
  // An earlier leader may have begun a joint phase. Only an entry of this term can commit it.
  if (!LatestMembers().old_voters.empty()) Adopt(LatestMembers());
}

void Raft::StepDown(int64_t term) {
  if (term > persistent_.current_term) {
    persistent_.current_term = term;
    persistent_.voted_for = -1;
    leader_heard_ = absl::InfinitePast();  // nobody leads the new term yet
    Persist();
    sim::Log(sim::Topic::kTerm, "term=%d", term);
  }
  if (role_ == Role::kFollower) return;
  if (role_ == Role::kLeader) ResetElectionTimer();  // the leader's timer may be about to expire
  role_ = Role::kFollower;
  sim::Log(sim::Topic::kRole, "follower term=%d", term);
}

bool Raft::IsUpToDate(int64_t last_log_index, int64_t last_log_term) const {
  const Log& log = persistent_.log;
  if (last_log_term != log.last_term()) return last_log_term > log.last_term();
  return last_log_index >= log.last_index();
}

RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  sim::MutexLock lock(&mu_);
  if (options_.steady && HasLeader()) {  // the request changes nothing, not even the term
    sim::Log(sim::Topic::kVote, "term=%d ignored n%d: there is a leader", args.term,
             args.candidate_id);
    return {.term = persistent_.current_term, .vote_granted = false};
  }
  if (args.term > persistent_.current_term) StepDown(args.term);
  const bool free_to_vote =
      persistent_.voted_for == -1 || persistent_.voted_for == args.candidate_id;
  const bool granted = args.term == persistent_.current_term && free_to_vote &&
                       IsUpToDate(args.last_log_index, args.last_log_term);
  if (granted) {
    persistent_.voted_for = args.candidate_id;
    Persist();
    ResetElectionTimer();
  }
  sim::Log(sim::Topic::kVote, "term=%d %s n%d (their log %d/%d, ours %d/%d)", args.term,
           granted ? "granted to" : "refused to", args.candidate_id, args.last_log_term,
           args.last_log_index, persistent_.log.last_term(), persistent_.log.last_index());
  return {.term = persistent_.current_term, .vote_granted = granted};
}

// ---- 2B: replication and commitment. ----

void Raft::Lead(int64_t term) {
  sim::MutexLock lock(&mu_);
  while (role_ == Role::kLeader && persistent_.current_term == term) {
    if (options_.steady && !ReachesMajority()) return StepDown(term);
    for (const int peer : Others()) ReplicateTo(peer);
    log_grew_.WaitFor(&mu_, kHeartbeatInterval);
  }
}

void Raft::ReplicateTo(int peer) {
  const Log& log = persistent_.log;
  const int64_t previous = next_index_[peer] - 1;
  if (previous < log.snapshot_index) {
    InstallSnapshotArgs args{.term = persistent_.current_term,
                             .leader_id = me_,
                             .last_included_index = log.snapshot_index,
                             .last_included_term = log.snapshot_term,
                             .data = persister_->snapshot()};
    sim::Go("leader", [this, peer, args = std::move(args)] { CallInstallSnapshot(peer, args); });
    return;
  }
  AppendEntriesArgs args{.term = persistent_.current_term,
                         .leader_id = me_,
                         .prev_log_index = previous,
                         .prev_log_term = log.TermAt(previous),
                         .entries = log.From(previous + 1, kMostEntries),
                         .leader_commit = commit_index_};
  sim::Go("leader", [this, peer, args = std::move(args)] { CallAppendEntries(peer, args); });
}

void Raft::CallAppendEntries(int peer, const AppendEntriesArgs& args) {
  const absl::Time sent = sim::Now();
  const auto reply = peers_[peer].Call<AppendEntriesReply>("Raft.AppendEntries", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleAppendReply(peer, args, *reply);
  confirmed_[peer] = std::max(confirmed_[peer], sent);
  answer_came_.WakeAll();
}

void Raft::HandleAppendReply(int peer, const AppendEntriesArgs& args,
                             const AppendEntriesReply& reply) {
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The state may have changed during the call: ignore replies to the leader of an earlier term.
  if (role_ != Role::kLeader || persistent_.current_term != args.term) return;
  answered_[peer] = sim::Now();
  if (reply.success) {
    // Replies may arrive out of order, so the match index must not decrease.
    const int64_t match = args.prev_log_index + static_cast<int64_t>(args.entries.size());
    match_index_[peer] = std::max(match_index_[peer], match);
    next_index_[peer] = std::max(next_index_[peer], match_index_[peer] + 1);
    AdvanceCommitIndex();
    FinishTransfer();
    if (std::ssize(args.entries) == kMostEntries) ReplicateTo(peer);  // there may be more
  } else if (args.prev_log_index == next_index_[peer] - 1) {          // otherwise it is old news
    next_index_[peer] = std::max(match_index_[peer] + 1, NextIndexAfter(args, reply));
    sim::Log(sim::Topic::kLogs, "n%d refused prev=%d/%d, next_index=%d", peer, args.prev_log_term,
             args.prev_log_index, next_index_[peer]);
    ReplicateTo(peer);
  }
}

int64_t Raft::NextIndexAfter(const AppendEntriesArgs& args, const AppendEntriesReply& reply) const {
  // If this log has entries of the conflicting term, both logs may agree up to the last of them.
  // Otherwise, skip the follower's whole term.
  const int64_t last = persistent_.log.LastOfTerm(reply.conflict_term, args.prev_log_index);
  return last > 0 ? last + 1 : reply.conflict_index;
}

void Raft::AdvanceCommitIndex() {
  int64_t majority = commit_index_;  // the largest index that a majority has
  for (const int64_t index : match_index_) {
    if (index <= majority) continue;
    std::set<int> holders;
    for (int server = 0; server < static_cast<int>(peers_.size()); ++server) {
      if (match_index_[server] >= index) holders.insert(server);
    }
    if (HasMajority(holders)) majority = index;
  }
  if (majority <= commit_index_) return;
  // Section 5.4.2: only entries of the current term are committed by counting replicas.
  if (persistent_.log.TermAt(majority) != persistent_.current_term) return;
  commit_index_ = majority;
  sim::Log(sim::Topic::kComt, "commit_index=%d", commit_index_);
  commit_advanced_.WakeAll();
  EndJointPhase();
  if (IsOut()) StepDown(persistent_.current_term);
}

AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) {  // rule 1
    return {.term = persistent_.current_term,
            .success = false,
            .conflict_term = 0,
            .conflict_index = 0};
  }
  StepDown(args.term);
  ResetElectionTimer();
  leader_heard_ = sim::Now();

  const Log& log = persistent_.log;
  AppendEntriesReply reply{
      .term = persistent_.current_term, .success = true, .conflict_term = 0, .conflict_index = 0};
  if (!HoldsPrevious(args)) {  // rule 2
    reply.success = false;
    if (args.prev_log_index > log.last_index()) {
      reply.conflict_index = log.last_index() + 1;
    } else {
      reply.conflict_term = log.TermAt(args.prev_log_index);
      reply.conflict_index = log.FirstOfTermAt(args.prev_log_index);
    }
    return reply;
  }
  if (MergeEntries(args)) Persist();  // rules 3 and 4
  const int64_t last_new = args.prev_log_index + static_cast<int64_t>(args.entries.size());
  const int64_t commit = std::min(args.leader_commit, last_new);
  if (commit > commit_index_) {  // rule 5
    commit_index_ = commit;
    commit_advanced_.WakeAll();
  }
  return reply;
}

bool Raft::HoldsPrevious(const AppendEntriesArgs& args) const {
  const Log& log = persistent_.log;
  // The entries in a snapshot are committed, so the leader has the same entries.
  if (args.prev_log_index <= log.snapshot_index) return true;
  return args.prev_log_index <= log.last_index() &&
         log.TermAt(args.prev_log_index) == args.prev_log_term;
}

bool Raft::MergeEntries(const AppendEntriesArgs& args) {
  Log& log = persistent_.log;
  bool changed = false;
  int64_t index = args.prev_log_index;
  for (const LogEntry& entry : args.entries) {
    ++index;
    if (index <= log.snapshot_index) continue;
    if (index <= log.last_index()) {
      if (log.TermAt(index) == entry.term) continue;  // it is there already
      log.TruncateFrom(index);
    }
    log.entries.push_back(entry);
    changed = true;
  }
  if (changed) {
    sim::Log(sim::Topic::kLogs, "log ends at %d/%d", log.last_term(), log.last_index());
  }
  return changed;
}

void Raft::ApplyCommitted() {
  while (true) {
    ApplyMsg next;
    {
      sim::MutexLock lock(&mu_);
      commit_advanced_.Wait(&mu_, [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
        return commit_index_ > last_applied_;
      });
      next = TakeNextToApply();
    }
    apply_channel_->Send(std::move(next));  // without the lock: the service may call Raft meanwhile
  }
}

ApplyMsg Raft::TakeNextToApply() {
  const Log& log = persistent_.log;
  if (last_applied_ < log.snapshot_index) {  // a snapshot from a leader has arrived
    last_applied_ = log.snapshot_index;
    return {.kind = ApplyMsg::Kind::kSnapshot,
            .index = log.snapshot_index,
            .term = log.snapshot_term,
            .data = WithoutMembers(persister_->snapshot())};
  }
  ++last_applied_;
  const LogEntry& entry = log.At(last_applied_);
  const bool is_command = !MembersIn(entry.command).has_value();
  return {.kind = is_command ? ApplyMsg::Kind::kCommand : ApplyMsg::Kind::kNoop,
          .index = last_applied_,
          .term = entry.term,
          .data = entry.command};
}

// ---- 2C: persistence. ----

void Raft::Persist() { persister_->Save(labgob::Encode(persistent_)); }

void Raft::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentState> saved =
      labgob::Decode<PersistentState>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  persistent_ = *std::move(saved);
  // The service loads the snapshot itself at boot. Raft sends it only the later entries.
  commit_index_ = persistent_.log.snapshot_index;
  last_applied_ = persistent_.log.snapshot_index;
}

// ---- 2D: snapshots. ----

void Raft::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&mu_);
  Log& log = persistent_.log;
  if (index <= log.snapshot_index) return;  // a leader's snapshot already covers this index
  SIM_REQUIRE(index <= last_applied_, "a snapshot holds entries that were never applied");
  if (options_.founders.has_value()) snapshot.insert(0, ToBytes(MembersAt(index)));
  log.CompactThrough(index, log.TermAt(index));
  persister_->Save(labgob::Encode(persistent_), std::move(snapshot));
  sim::Log(sim::Topic::kSnap, "compacted through %d/%d", log.snapshot_term, log.snapshot_index);
}

void Raft::CallInstallSnapshot(int peer, const InstallSnapshotArgs& args) {
  const auto reply = peers_[peer].Call<InstallSnapshotReply>("Raft.InstallSnapshot", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  if (reply->term > persistent_.current_term) return StepDown(reply->term);
  // The state may have changed during the call.
  if (role_ != Role::kLeader || persistent_.current_term != args.term) return;
  answered_[peer] = sim::Now();
  match_index_[peer] = std::max(match_index_[peer], args.last_included_index);
  next_index_[peer] = std::max(next_index_[peer], match_index_[peer] + 1);
}

InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};
  StepDown(args.term);
  ResetElectionTimer();
  leader_heard_ = sim::Now();
  // This server applies committed entries from its own log and needs no snapshot for them.
  if (args.last_included_index <= commit_index_) return {.term = persistent_.current_term};

  Log& log = persistent_.log;
  const bool same_entry = args.last_included_index <= log.last_index() &&
                          log.TermAt(args.last_included_index) == args.last_included_term;
  if (!same_entry) log.entries.clear();  // Figure 13, rule 7; otherwise rule 6: keep later entries
  log.CompactThrough(args.last_included_index, args.last_included_term);
  persister_->Save(labgob::Encode(persistent_), args.data);
  commit_index_ = args.last_included_index;
  sim::Log(sim::Topic::kSnap, "installed %d/%d", args.last_included_term, args.last_included_index);
  commit_advanced_.WakeAll();
  return {.term = persistent_.current_term};
}

// ---- 2E: steady leaders. ----

bool Raft::HasLeader() const {
  return role_ == Role::kLeader || sim::Now() - leader_heard_ < kShortestElectionTimeout;
}

void Raft::StartPreVote() {
  ResetElectionTimer();  // without a majority, this server asks again after a new timeout
  if (IsOut()) return;
  pre_votes_ = {me_};
  if (HasMajority(pre_votes_)) return StartElection();  // a cluster of one
  const PreVoteArgs args{.next_term = persistent_.current_term + 1,
                         .candidate_id = me_,
                         .last_log_index = persistent_.log.last_index(),
                         .last_log_term = persistent_.log.last_term()};
  sim::Log(sim::Topic::kVote, "term=%d: who would vote for this server?", args.next_term);
  for (const int peer : Others()) {
    sim::Go("candidate", [this, peer, args] { AskForPreVote(peer, args); });
  }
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
  if (reply.term > persistent_.current_term) return StepDown(reply.term);
  // The answer is out of date in another term, or if a leader was heard since the question.
  if (args.next_term != persistent_.current_term + 1 || role_ == Role::kLeader) return;
  if (!reply.would_vote || leader_heard_ >= asked) return;
  pre_votes_.insert(peer);
  if (HasMajority(pre_votes_)) StartElection();
}

PreVoteReply Raft::PreVote(const PreVoteArgs& args) {
  sim::MutexLock lock(&mu_);
  const bool would_vote = args.next_term > persistent_.current_term && !HasLeader() &&
                          IsUpToDate(args.last_log_index, args.last_log_term);
  sim::Log(sim::Topic::kVote, "term=%d %s n%d", args.next_term,
           would_vote ? "would vote for" : "would not vote for", args.candidate_id);
  return {.term = persistent_.current_term, .would_vote = would_vote};
}

bool Raft::ReachesMajority() const {
  std::set<int> reached = {me_};
  for (const int peer : Others()) {
    if (sim::Now() - answered_[peer] < kLongestElectionTimeout) reached.insert(peer);
  }
  return HasMajority(reached);
}

bool Raft::TransferLeadership(int successor) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || successor == me_ || IsHandingOver()) return false;
  if (!LatestMembers().voters.contains(successor)) return false;
  successor_ = successor;
  transfer_ends_ = sim::Now() + kLongestElectionTimeout;
  sim::Log(sim::Topic::kRole, "hands over to n%d", successor);
  FinishTransfer();  // otherwise the successor's next reply does it
  return true;
}

bool Raft::IsHandingOver() const { return sim::Now() < transfer_ends_; }

void Raft::FinishTransfer() {
  if (!IsHandingOver() || match_index_[successor_] < persistent_.log.last_index()) return;
  const TimeoutNowArgs args{.term = persistent_.current_term, .leader_id = me_};
  sim::Go("leader", [this, peer = successor_, args] { CallTimeoutNow(peer, args); });
}

void Raft::CallTimeoutNow(int peer, const TimeoutNowArgs& args) {
  // The successor's requests for votes bring the news, so nobody needs the reply.
  peers_[peer].Call<TimeoutNowReply>("Raft.TimeoutNow", args);
}

TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.term < persistent_.current_term) return {.term = persistent_.current_term};
  StepDown(args.term);
  StartElection(/*leader_asked=*/true);
  return {.term = persistent_.current_term};
}

void Raft::AskForVoteNow(int peer, const RequestVoteArgs& args) {
  const auto reply = peers_[peer].Call<RequestVoteReply>("Raft.RequestVoteNow", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  HandleVoteReply(peer, args, *reply);
}

RequestVoteReply Raft::RequestVoteNow(const RequestVoteArgs& args) {
  {
    // The leader itself has asked for this election, so a loyal server enters the new term, too.
    sim::MutexLock lock(&mu_);
    if (args.term > persistent_.current_term) StepDown(args.term);
  }
  return RequestVote(args);
}

// ---- 2F: changing members. ----

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  sim::MutexLock lock(&mu_);
  return Adopt(MayChangeMembers() ? MembersAfter(change, server) : std::nullopt);
}

bool Raft::MayChangeMembers() const {
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  // One change at a time. The leader must also have committed an entry of its own term: an earlier
  // leader may have begun another change, and the two majorities may have no server in common.
  const bool has_committed = persistent_.log.TermAt(commit_index_) == persistent_.current_term;
  return has_committed && MembersAreCommitted();
}

Raft::StartResult Raft::Adopt(const std::optional<Members>& members) {
  if (!members.has_value()) {
    return {.is_leader = role_ == Role::kLeader, .index = 0, .term = persistent_.current_term};
  }
  sim::Log(sim::Topic::kRole, "the members are now %s", ToString(*members));
  return Append(ToBytes(*members));
}

Members Raft::LatestMembers() const {
  if (!options_.founders.has_value()) {  // the members never change
    Members all;
    for (int server = 0; server < std::ssize(peers_); ++server) all.voters.insert(server);
    return all;
  }
  return MembersAt(persistent_.log.last_index());
}

Members Raft::MembersAt(int64_t index) const {
  for (; index > persistent_.log.snapshot_index; --index) {
    const std::optional<Members> members = MembersIn(persistent_.log.At(index).command);
    if (members.has_value()) return *members;
  }
  const std::optional<Members> in_snapshot = MembersIn(persister_->snapshot());
  return in_snapshot.value_or(Members{.voters = *options_.founders, .learners = {}});
}

bool Raft::MembersAreCommitted() const {
  return MembersAt(commit_index_) == LatestMembers() && LatestMembers().old_voters.empty();
}

std::optional<Members> Raft::MembersAfter(Change change, int server) const {
  Members members = LatestMembers();
  const bool was_learner = members.learners.erase(server) > 0;
  const bool was_voter = members.voters.erase(server) > 0;
  switch (change) {
    case Change::kAddLearner:
      if (was_learner || was_voter) return std::nullopt;
      members.learners.insert(server);
      return members;
    case Change::kPromote:
      if (!was_learner || !HasCaughtUp(server)) return std::nullopt;
      members.voters.insert(server);
      return members;
    case Change::kRemove:
      if (!was_learner && !was_voter) return std::nullopt;
      if (members.voters.empty()) return std::nullopt;  // the last voter stays
      return members;
  }
  return std::nullopt;
}

bool Raft::HasCaughtUp(int learner) const {
  return match_index_[learner] >= commit_index_ &&
         sim::Now() - answered_[learner] < kLongestElectionTimeout;
}

bool Raft::IsOut() const { return !LatestMembers().voters.contains(me_) && MembersAreCommitted(); }

// ---- 2G: the joint phase. ----

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  sim::MutexLock lock(&mu_);
  return Adopt(MayChangeMembers() ? JointMembers(voters) : std::nullopt);
}

std::optional<Members> Raft::JointMembers(const std::set<int>& voters) const {
  Members members = LatestMembers();
  for (const int voter : voters) {
    const bool was_learner = members.learners.erase(voter) > 0;
    const bool is_ready = was_learner ? HasCaughtUp(voter) : members.voters.contains(voter);
    if (!is_ready) return std::nullopt;
  }
  if (voters.empty() || voters == members.voters) return std::nullopt;
  members.old_voters = std::exchange(members.voters, voters);
  return members;
}

void Raft::EndJointPhase() {
  Members members = LatestMembers();
  if (members.old_voters.empty() || MembersAt(commit_index_) != members) return;
  members.old_voters.clear();
  Adopt(members);
}

// ---- 2H: reads without log entries. ----

bool Raft::StartRead(std::string id) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  // The read needs an entry of this term. An entry with the same members changes nothing.
  if (persistent_.log.last_term() != persistent_.current_term) Adopt(LatestMembers());
  sim::Go("reader", [this, id = std::move(id), term = persistent_.current_term] {
    const std::optional<int64_t> index = AwaitReadIndex(term);
    if (!index.has_value()) return;
    apply_channel_->Send({.kind = ApplyMsg::Kind::kRead, .index = *index, .data = id});
  });
  return true;
}

std::optional<int64_t> Raft::AwaitReadIndex(int64_t term) {
  sim::MutexLock lock(&mu_);
  const absl::Time began = sim::Now();
  log_grew_.WakeAll();  // one round of heartbeats, now, serves all waiting reads
  while (persistent_.current_term == term && role_ == Role::kLeader) {
    const bool knows_commits = persistent_.log.TermAt(commit_index_) == term;
    if (knows_commits && IsConfirmedSince(began)) return commit_index_;
    answer_came_.WaitFor(&mu_, kHeartbeatInterval);
  }
  return std::nullopt;
}

bool Raft::IsConfirmedSince(absl::Time moment) const {
  std::set<int> servers = {me_};
  for (const auto& [peer, sent] : confirmed_) {
    if (sent > moment) servers.insert(peer);
  }
  return HasMajority(servers);
}

// ---- The log. ----

const LogEntry& Log::At(int64_t index) const {
  SIM_REQUIRE(index > snapshot_index && index <= last_index(), "the log does not hold this entry");
  return entries[static_cast<size_t>(index - snapshot_index - 1)];
}

int64_t Log::TermAt(int64_t index) const {
  return index == snapshot_index ? snapshot_term : At(index).term;
}

int64_t Log::FirstOfTermAt(int64_t index) const {
  const int64_t term = TermAt(index);
  while (index - 1 > snapshot_index && TermAt(index - 1) == term) --index;
  return index;
}

int64_t Log::LastOfTerm(int64_t term, int64_t index) const {
  index = std::min(index, last_index());
  while (index > snapshot_index && TermAt(index) > term) --index;
  return index >= snapshot_index && index > 0 && TermAt(index) == term ? index : 0;
}

std::vector<LogEntry> Log::From(int64_t index, int64_t most) const {
  const auto first = entries.begin() + (index - snapshot_index - 1);
  return {first, first + std::min(most, entries.end() - first)};
}

void Log::TruncateFrom(int64_t index) {
  entries.resize(static_cast<size_t>(index - snapshot_index - 1));
}

void Log::CompactThrough(int64_t index, int64_t term) {
  const int64_t dropped = std::min(index - snapshot_index, static_cast<int64_t>(entries.size()));
  entries.erase(entries.begin(), entries.begin() + dropped);
  snapshot_index = index;
  snapshot_term = term;
}

}  // namespace raft
