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
  service.Handle("Promised", this, &PaxosLog::Promised);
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
  const bool is_heartbeat = args.commands.empty() && args.forgotten.through == 0;
  if (is_heartbeat && args.ballot > replica_.promised() && !choices_.promises_heartbeats) {
    return HearHeartbeat(args.ballot);
  }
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

AcceptLogReply PaxosLog::HearHeartbeat(const Ballot& ballot) {
  highest_round_ = std::max(highest_round_, ballot.round);
  if (Leads()) reign_->End();
  leader_heard_ = sim::Now();
  Postpone();
  const AcceptLogReply reply{
      .ok = true, .promised = replica_.promised(), .accepted_through = replica_.chosen()};
  replica_.AwaitSaved();
  return reply;
}

Ballot PaxosLog::Promised(const int& /*asker*/) {
  sim::MutexLock lock(&monitor_);
  return replica_.promised();
}

void PaxosLog::WatchLeader() {
  Postpone();
  while (true) {
    monitor_.SleepUntil(std::min(deadline_, sim::Now() + choices_.timeout));
    if (Leads()) Postpone();
    if (sim::Now() < deadline_) continue;
    if (choices_.asks_for_ballots && peers_.size() > 1) {
      AskForBallots();
    } else {
      Stand();
    }
  }
}

void PaxosLog::Postpone() {
  absl::Duration extra = sim::Random::Duration(absl::ZeroDuration(), choices_.timeout);
  if (choices_.timeouts != LogChoices::Timeouts::kRandom) {
    // Each server has a range of its own, so the timers always fire in the same order.
    const int servers = std::ssize(peers_);
    const bool is_rising = choices_.timeouts == LogChoices::Timeouts::kFirstIsFastest;
    const int rank = is_rising ? seat_.me : servers - 1 - seat_.me;
    extra = (rank * choices_.timeout + extra / 4) / servers;
  }
  deadline_ = sim::Now() + choices_.timeout + extra;
}

void PaxosLog::AskForBallots() {
  Postpone();
  const auto answers = std::make_shared<size_t>(1);
  for (int peer = 0; peer < std::ssize(peers_); ++peer) {
    if (peer == seat_.me) continue;
    monitor_.Go("ballots", [this, peer, answers, deadline = deadline_] {
      const auto ballot = monitor_.Call<Ballot>(peers_[peer], "PaxosLog.Promised", seat_.me);
      if (!ballot.has_value()) return;
      if (*ballot > replica_.promised()) NoteHigherBallot(*ballot);
      // A leader or a candidate that has been heard meanwhile has moved the deadline.
      if (deadline_ == deadline && 2 * ++*answers > peers_.size()) Stand();
    });
  }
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
