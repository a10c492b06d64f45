// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos.h"

#include <utility>

#include "sim/sim.h"

namespace paxos {

Paxos::Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
             DecisionChannel* decisions)
    : peers_(std::move(peers)),
      me_(me),
      ledger_(choices_, &monitor_, peers_.size(), persister),
      herald_(choices_, &monitor_, peers_, me, &ledger_, decisions),
      advocate_(choices_, &monitor_, peers_, me, &ledger_, &herald_) {
  labrpc::Service service("Paxos");
  service.Handle("Prepare", this, &Paxos::Prepare);
  service.Handle("Accept", this, &Paxos::Accept);
  service.Handle("Learn", &herald_, &Herald::Learn);
  service.Handle("Accepted", &herald_, &Herald::Accepted);
  service.Handle("News", &herald_, &Herald::News);
  labrpc::Serve(service);
}

void Paxos::Start(int64_t slot, const std::string& value) {
  sim::MutexLock lock(&monitor_);
  if (ledger_.IsForgotten(slot)) return;
  if (ledger_.IsDecided(slot)) herald_.Deliver(slot);
  if (!ledger_.IsDecided(slot) || !choices_.starts_locally) advocate_.Begin(slot, value);
}

void Paxos::Done(int64_t slot) {
  sim::MutexLock lock(&monitor_);
  std::vector<int64_t> done(peers_.size());
  done[me_] = slot;
  ledger_.MergeDone(done);
}

int64_t Paxos::Min() const {
  sim::MutexLock lock(&monitor_);
  return ledger_.pages().first_kept;
}

PrepareReply Paxos::Prepare(const PrepareArgs& args) {
  sim::MutexLock lock(&monitor_);
  const PrepareReply reply = AnswersWithLearn(args.slot, args.ballot)
                                 ? PrepareReply{.promised = ledger_.VoteOf(args.slot).promised}
                                 : ledger_.Promise(args);
  ledger_.AwaitSaved();
  return reply;
}

AcceptReply Paxos::Accept(const AcceptArgs& args) {
  sim::MutexLock lock(&monitor_);
  const AcceptReply reply = AnswersWithLearn(args.slot, args.proposal.ballot)
                                ? AcceptReply{.promised = ledger_.VoteOf(args.slot).promised}
                                : ledger_.Accept(args);
  ledger_.AwaitSaved();
  if (reply.ok) herald_.ReportAccepted(args);
  if (reply.ok && choices_.finishes_slots) Watch(args.slot);
  return reply;
}

bool Paxos::AnswersWithLearn(int64_t slot, const Ballot& ballot) {
  if (!choices_.answers_with_learn || !ledger_.IsDecided(slot)) return false;
  if (ballot.server != me_) herald_.Teach(ballot.server, slot);
  return true;
}

void Paxos::Watch(int64_t slot) {
  if (!watched_.insert(slot).second) return;
  monitor_.Go("watch", [this, slot] {
    monitor_.SleepFor(sim::Random::Duration(absl::Seconds(1), absl::Seconds(2)));
    watched_.erase(slot);
    if (ledger_.IsForgotten(slot) || ledger_.IsDecided(slot)) return;
    advocate_.Begin(slot, ledger_.VoteOf(slot).accepted.value);
  });
}

}  // namespace paxos
