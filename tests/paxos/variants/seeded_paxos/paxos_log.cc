// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos_log.h"

#include <algorithm>
#include <utility>

#include "paxos/campaign.h"
#include "sim/sim.h"

namespace paxos {

PaxosLog::PaxosLog(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
                   raft::ApplyChannel* apply_channel)
    : peers_(std::move(peers)),
      replica_(choices_, &monitor_, std::ssize(peers_), persister, apply_channel),
      seat_{choices_, monitor_, peers_,
            me,       replica_, [this](const Ballot& ballot) { NoteHigherBallot(ballot); }} {
  labrpc::Service service("PaxosLog");
  service.Handle("Prepare", this, &PaxosLog::Prepare);
  service.Handle("Accept", this, &PaxosLog::Accept);
  labrpc::Serve(service);
  monitor_.Go("timer", [this] { WatchLeader(); });
}

PaxosLog::StartResult PaxosLog::Start(std::string command) {
  sim::MutexLock lock(&monitor_);
  const int64_t term = replica_.TermOf(replica_.promised());
  if (!Leads()) return {.term = term};
  return {.is_leader = true, .index = reign_->Append(std::move(command)), .term = term};
}

PaxosLog::State PaxosLog::GetState() const {
  sim::MutexLock lock(&monitor_);
  return {.term = replica_.TermOf(replica_.promised()), .is_leader = Leads()};
}

void PaxosLog::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&monitor_);
  replica_.Forget({.through = index, .snapshot = std::move(snapshot)});
}

PrepareLogReply PaxosLog::Prepare(const PrepareLogArgs& args) {
  sim::MutexLock lock(&monitor_);
  PrepareLogReply reply{.promised = replica_.promised()};
  const bool is_loyal = choices_.stays_loyal && sim::Now() - leader_heard_ < choices_.timeout;
  const bool is_high =
      args.ballot > reply.promised || (choices_.promises_twice && args.ballot == reply.promised);
  if (is_high && !is_loyal) {
    if (args.ballot > reply.promised) Postpone();
    replica_.Promise(args.ballot);
    reply = replica_.Report(args.first);
  }
  replica_.AwaitSaved();
  return reply;
}

AcceptLogReply PaxosLog::Accept(const AcceptLogArgs& args) {
  sim::MutexLock lock(&monitor_);
  AcceptLogReply reply;
  if (args.ballot >= replica_.promised()) {
    replica_.Promise(args.ballot);
    leader_heard_ = sim::Now();
    Postpone();
    if (args.forgotten.through > replica_.CompleteThrough()) replica_.Forget(args.forgotten);
    reply.ok = !choices_.refuses_gaps || args.commands.empty() ||
               args.commands.begin()->first <= replica_.CompleteThrough() + 1;
    for (const auto& [slot, command] : args.commands) {
      if (reply.ok) replica_.Accept(slot, command);
    }
    reply.accepted_through = replica_.CompleteThrough();
    replica_.Choose(std::min(args.chosen_through, reply.accepted_through));
  }
  reply.promised = replica_.promised();
  replica_.AwaitSaved();
  return reply;
}

void PaxosLog::WatchLeader() {
  Postpone();
  while (true) {
    monitor_.SleepUntil(std::min(deadline_, sim::Now() + choices_.timeout));
    if (Leads()) Postpone();
    if (sim::Now() >= deadline_) Stand();
  }
}

void PaxosLog::Postpone() {
  deadline_ = sim::Now() + sim::Random::Duration(choices_.timeout, 2 * choices_.timeout);
}

void PaxosLog::Stand() {
  Postpone();
  const int64_t round = std::max(highest_round_, replica_.promised().round) + choices_.round_step;
  replica_.Promise({.round = round, .server = seat_.me});
  const auto campaign = std::make_shared<Campaign>(seat_, [this](const auto& named) {
    reign_ = std::make_shared<Reign>(seat_);
    reign_->Begin(named);
  });
  monitor_.Go("campaign", [campaign] { campaign->Run(); });
}

void PaxosLog::NoteHigherBallot(const Ballot& ballot) {
  highest_round_ = std::max(highest_round_, ballot.round);
  if (Leads()) reign_->End();
  if (choices_.promises_refusals) replica_.Promise(ballot);
}

}  // namespace paxos
