// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PC] The service's side of the log: Start() takes commands, and a fiber returns the chosen ones.

#include "paxos/paxos_log.h"

#include <utility>

#include "sim/sim.h"

namespace paxos {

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

// ---- Chosen commands. ----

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
    // Send() waits for the service, and the service may call Snapshot(). So the mutex is free.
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

}  // namespace paxos
