// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos_log.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace paxos {

constexpr absl::Duration kHeartbeat = absl::Milliseconds(110);
constexpr absl::Duration kShortestTimeout = absl::Milliseconds(350);
constexpr absl::Duration kLongestTimeout = absl::Milliseconds(700);
constexpr size_t kMostCommands = 128;  // in one message

PaxosLog::PaxosLog(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
                   raft::ApplyChannel* apply_channel)
    : peers_(std::move(peers)), me_(me), persister_(persister), apply_channel_(apply_channel) {
  {
    sim::MutexLock lock(&mu_);
    Restore();
    ResetTimer();
  }
  sim::Go("timer", [this] { RunTimer(); });
  sim::Go("applier", [this] { ApplyChosen(); });
  labrpc::Service service("PaxosLog");
  service.Handle("Prepare", this, &PaxosLog::Prepare);
  service.Handle("Accept", this, &PaxosLog::Accept);
  labrpc::Serve(service);
}

PaxosLog::StartResult PaxosLog::Start(std::string command) {
  sim::MutexLock lock(&mu_);
  const int64_t term = TermOf(log_.promised);
  if (role_ != Role::kLeader) return {.is_leader = false, .index = 0, .term = term};
  const int64_t slot = log_.last() + 1;
  Propose(slot, std::move(command));
  Save();
  CountAcceptors();  // a cluster of one chooses at once
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    if (peer != me_) SendFrom(slot, peer);
  }
  return {.is_leader = true, .index = slot, .term = term};
}

PaxosLog::State PaxosLog::GetState() {
  sim::MutexLock lock(&mu_);
  return {.term = TermOf(log_.promised), .is_leader = role_ == Role::kLeader};
}

void PaxosLog::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&mu_);
  if (index <= log_.forgotten_through) return;
  log_.forgotten_through = index;
  log_.accepted.erase(log_.accepted.begin(), log_.accepted.upper_bound(index));
  persister_->Save(labgob::Encode(log_), std::move(snapshot));
}

// ---- Phase 1, once for all slots. ----

void PaxosLog::RunTimer() {
  while (true) {
    absl::Duration left;
    {
      sim::MutexLock lock(&mu_);
      if (role_ == Role::kLeader) ResetTimer();
      if (sim::Now() >= deadline_) StartPhase1();
      left = deadline_ - sim::Now();
    }
    sim::SleepFor(left);
  }
}

void PaxosLog::ResetTimer() {
  deadline_ = sim::Now() + sim::Random::Duration(kShortestTimeout, kLongestTimeout);
}

void PaxosLog::StartPhase1() {
  role_ = Role::kPreparing;
  // This server's own acceptor is the first one to promise the new ballot.
  log_.promised = {.round = log_.promised.round + 1, .server = me_};
  Save();
  promises_ = 1;
  found_ = log_.accepted;
  ResetTimer();
  if (IsMajority(promises_)) return BecomeLeader();  // a cluster of one
  const PrepareLogArgs args{.ballot = log_.promised, .first = chosen_through_ + 1};
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    if (peer != me_) sim::Go("proposer", [this, peer, args] { AskForPromise(peer, args); });
  }
}

PrepareLogReply PaxosLog::Prepare(const PrepareLogArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.ballot < log_.promised) return {.ok = false, .promised = log_.promised};
  Follow(args.ballot);
  PrepareLogReply reply{.ok = true, .promised = log_.promised};
  reply.accepted.insert(log_.accepted.lower_bound(args.first), log_.accepted.end());
  if (args.first <= log_.forgotten_through) {  // a forgotten slot is no hole
    reply.forgotten = {.through = log_.forgotten_through, .snapshot = persister_->snapshot()};
  }
  return reply;
}

void PaxosLog::AskForPromise(int peer, const PrepareLogArgs& args) {
  const auto reply = peers_[peer].Call<PrepareLogReply>("PaxosLog.Prepare", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  if (reply->promised > log_.promised) return Follow(reply->promised);
  // A promise counts for its own ballot only.
  if (!reply->ok || role_ != Role::kPreparing || log_.promised != args.ballot) return;
  MergePromise(*reply);
  if (IsMajority(++promises_)) BecomeLeader();
}

void PaxosLog::MergePromise(const PrepareLogReply& promise) {
  Install(promise.forgotten);
  for (const auto& [slot, entry] : promise.accepted) {
    Entry& highest = found_[slot];
    if (entry.ballot > highest.ballot) highest = entry;
  }
}

void PaxosLog::BecomeLeader() {
  role_ = Role::kLeader;
  accepted_through_.assign(peers_.size(), chosen_through_);  // the first replies correct this
  const int64_t last = found_.empty() ? 0 : found_.rbegin()->first;
  for (int64_t slot = chosen_through_ + 1; slot <= last; ++slot) {
    // No promise names a proposal for a hole, so nothing is chosen there. But the service cannot
    // apply later slots before this one. So the leader proposes a no-op, which is an empty Command.
    Propose(slot, found_[slot].command);
  }
  Save();
  CountAcceptors();
  sim::Log(sim::Topic::kRole, "leads with ballot %d/n%d", log_.promised.round, me_);
  sim::Go("leader", [this, ballot = log_.promised] { Lead(ballot); });
}

void PaxosLog::Follow(const Ballot& ballot) {
  role_ = Role::kFollower;
  ResetTimer();
  if (ballot == log_.promised) return;
  log_.promised = ballot;
  Save();
}

// ---- Phase 2, for each command. ----

void PaxosLog::Propose(int64_t slot, Command command) {
  log_.accepted[slot] = {.ballot = log_.promised, .command = std::move(command)};
  accepted_through_[me_] = slot;
}

void PaxosLog::Lead(Ballot ballot) {
  while (true) {
    {
      sim::MutexLock lock(&mu_);
      if (role_ != Role::kLeader || log_.promised != ballot) return;
      for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
        if (peer != me_) SendFrom(accepted_through_[peer] + 1, peer);
      }
    }
    sim::SleepFor(kHeartbeat);
  }
}

void PaxosLog::SendFrom(int64_t first, int peer) {
  AcceptLogArgs args{.ballot = log_.promised, .chosen_through = chosen_through_};
  if (first <= log_.forgotten_through) {
    args.forgotten = {.through = log_.forgotten_through, .snapshot = persister_->snapshot()};
  }
  for (auto entry = log_.accepted.lower_bound(first);
       entry != log_.accepted.end() && args.commands.size() < kMostCommands; ++entry) {
    args.commands[entry->first] = entry->second.command;
  }
  sim::Go("leader", [this, peer, args = std::move(args)] { AskToAccept(peer, args); });
}

AcceptLogReply PaxosLog::Accept(const AcceptLogArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.ballot < log_.promised) return {.ok = false, .promised = log_.promised};
  Follow(args.ballot);  // to accept a proposal is a promise, too
  Install(args.forgotten);
  for (const auto& [slot, command] : args.commands) {
    if (slot <= log_.forgotten_through) continue;
    log_.accepted[slot] = {.ballot = args.ballot, .command = command};
  }
  if (!args.commands.empty()) Save();
  // Another command may be chosen in a slot that this server has accepted with an older ballot.
  const int64_t accepted_through = AcceptedThrough();
  Choose(std::min(args.chosen_through, accepted_through));
  return {.ok = true, .promised = log_.promised, .accepted_through = accepted_through};
}

int64_t PaxosLog::AcceptedThrough() const {
  int64_t through = chosen_through_;
  for (auto next = log_.accepted.upper_bound(through); next != log_.accepted.end(); ++next) {
    if (next->first != through + 1 || next->second.ballot != log_.promised) break;
    ++through;
  }
  return through;
}

void PaxosLog::AskToAccept(int peer, const AcceptLogArgs& args) {
  const auto reply = peers_[peer].Call<AcceptLogReply>("PaxosLog.Accept", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  if (reply->promised > log_.promised) return Follow(reply->promised);
  if (!reply->ok || role_ != Role::kLeader || log_.promised != args.ballot) return;
  accepted_through_[peer] = reply->accepted_through;
  CountAcceptors();
  // A server that lacks chosen slots gets them at once, and not with the next heartbeat.
  if (reply->accepted_through < args.chosen_through) SendFrom(reply->accepted_through + 1, peer);
}

void PaxosLog::CountAcceptors() {
  int64_t through = chosen_through_;
  const auto has_next = [&through](int64_t accepted_through) { return accepted_through > through; };
  while (IsMajority(std::ranges::count_if(accepted_through_, has_next))) ++through;
  Choose(through);
}

// ---- The service above, and the disk. ----

void PaxosLog::Choose(int64_t through) {
  if (through <= chosen_through_) return;
  chosen_through_ = through;
  chosen_grew_.WakeAll();
}

void PaxosLog::ApplyChosen() {
  while (true) {
    raft::ApplyMsg msg;
    {
      sim::MutexLock lock(&mu_);
      chosen_grew_.Wait(&mu_, [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
        return chosen_through_ > applied_through_;
      });
      msg = TakeNextToApply();
    }
    apply_channel_->Send(std::move(msg));
  }
}

raft::ApplyMsg PaxosLog::TakeNextToApply() {
  using Kind = raft::ApplyMsg::Kind;
  if (applied_through_ < log_.forgotten_through) {
    applied_through_ = log_.forgotten_through;
    return {.kind = Kind::kSnapshot, .index = applied_through_, .data = persister_->snapshot()};
  }
  const Entry& entry = log_.accepted.at(++applied_through_);
  return {.kind = entry.command.has_value() ? Kind::kCommand : Kind::kNoop,
          .index = applied_through_,
          .term = TermOf(entry.ballot),
          .data = entry.command.value_or("")};
}

void PaxosLog::Install(const Forgotten& forgotten) {
  if (forgotten.through <= chosen_through_) return;
  log_.forgotten_through = forgotten.through;
  log_.accepted.erase(log_.accepted.begin(), log_.accepted.upper_bound(forgotten.through));
  persister_->Save(labgob::Encode(log_), forgotten.snapshot);
  Choose(forgotten.through);
}

void PaxosLog::Save() { persister_->Save(labgob::Encode(log_)); }

void PaxosLog::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentLog> saved = labgob::Decode<PersistentLog>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  log_ = *std::move(saved);
  chosen_through_ = applied_through_ = log_.forgotten_through;
}

}  // namespace paxos
