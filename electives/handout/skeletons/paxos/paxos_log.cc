// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos_log.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace paxos {

PaxosLog::PaxosLog(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
                   raft::ApplyChannel* apply_channel)
    : peers_(std::move(peers)), me_(me), persister_(persister), apply_channel_(apply_channel) {
  // Use peers_ here: the parameter `peers` is empty after the move.
  // Your code here (PC). The timer and the applier need fibers of their own, as in your Raft.
  labrpc::Service service("PaxosLog");
  service.Handle("Prepare", this, &PaxosLog::Prepare);
  service.Handle("Accept", this, &PaxosLog::Accept);
  labrpc::Serve(service);
}

PaxosLog::StartResult PaxosLog::Start(std::string command) {
  // Your code here (PC).
  return {};
}

PaxosLog::State PaxosLog::GetState() {
  // Your code here (PC).
  return {};
}

void PaxosLog::Snapshot(int64_t index, std::string snapshot) {
  // Your code here (PC).
}

// ---- The messages, on the side of the acceptor. ----

PrepareLogReply PaxosLog::Prepare(const PrepareLogArgs& args) {
  // Your code here (PC).
  return {};
}

AcceptLogReply PaxosLog::Accept(const AcceptLogArgs& args) {
  // Your code here (PC).
  return {};
}

// LAB_GUIDE begin
// ---- Phase 1, once for all slots. ----

void PaxosLog::RunTimer() {
  // Your code here (PC).
}

void PaxosLog::ResetTimer() {
  // Your code here (PC).
}

void PaxosLog::StartPhase1() {
  // Your code here (PC).
}

void PaxosLog::AskForPromise(int peer, const PrepareLogArgs& args) {
  // Your code here (PC).
}

void PaxosLog::MergePromise(const PrepareLogReply& promise) {
  // Your code here (PC).
}

void PaxosLog::BecomeLeader() {
  // Your code here (PC).
}

void PaxosLog::Follow(const Ballot& ballot) {
  // Your code here (PC).
}

// ---- Phase 2, for each command. ----

void PaxosLog::Propose(int64_t slot, Command command) {
  // Your code here (PC).
}

void PaxosLog::Lead(Ballot ballot) {
  // Your code here (PC).
}

void PaxosLog::SendFrom(int64_t first, int peer) {
  // Your code here (PC).
}

void PaxosLog::AskToAccept(int peer, const AcceptLogArgs& args) {
  // Your code here (PC).
}

void PaxosLog::CountAcceptors() {
  // Your code here (PC).
}

int64_t PaxosLog::AcceptedThrough() const {
  // Your code here (PC).
  return 0;
}

// ---- The service above. ----

void PaxosLog::Choose(int64_t through) {
  // Your code here (PC).
}

void PaxosLog::ApplyChosen() {
  // Your code here (PC). Do not hold the mutex while the channel sends.
}

raft::ApplyMsg PaxosLog::TakeNextToApply() {
  // Your code here (PC).
  return {};
}

// ---- The disk, and snapshots. ----

void PaxosLog::Install(const Forgotten& forgotten) {
  // Your code here (PC).
}

void PaxosLog::Save() {
  // Your code here (PC).
}

void PaxosLog::Restore() {
  // Your code here (PC).
}
// LAB_GUIDE end

}  // namespace paxos
