// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PC] Phase 1, once for all slots (section 3). It is the election of Multi-Paxos. Unlike in Raft,
// any server may win, however short its log is: the promises bring the proposals that it lacks.

#include <optional>

#include "paxos/paxos_log.h"
#include "sim/sim.h"

namespace paxos {

namespace {

// Timeouts are random, so that two servers seldom overtake each other (section 2.4).
constexpr absl::Duration kShortestTimeout = absl::Milliseconds(350);
constexpr absl::Duration kLongestTimeout = absl::Milliseconds(700);

}  // namespace

// ---- The server that wants to lead. ----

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

void PaxosLog::AskForPromise(int peer, const PrepareLogArgs& args) {
  const auto reply = peers_[peer].Call<PrepareLogReply>("PaxosLog.Prepare", args);
  if (!reply.has_value()) return;
  sim::MutexLock lock(&mu_);
  if (reply->promised > log_.promised) return Follow(reply->promised);
  // A promise counts for its own ballot only.
  if (!reply->ok || role_ != Role::kPreparing || log_.promised != args.ballot) return;
  MergePromise(*reply);
  ++promises_;
  if (IsMajority(promises_)) BecomeLeader();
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

// ---- The acceptor. ----

PrepareLogReply PaxosLog::Prepare(const PrepareLogArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.ballot < log_.promised) return {.ok = false, .promised = log_.promised};
  Follow(args.ballot);
  PrepareLogReply reply{.ok = true, .promised = log_.promised};
  reply.accepted.insert(log_.accepted.lower_bound(args.first), log_.accepted.end());
  // Without the snapshot, the new leader would take a forgotten slot for a hole.
  if (args.first <= log_.forgotten_through) {
    reply.forgotten = {.through = log_.forgotten_through, .snapshot = persister_->snapshot()};
  }
  return reply;
}

void PaxosLog::Follow(const Ballot& ballot) {
  role_ = Role::kFollower;
  ResetTimer();
  if (ballot == log_.promised) return;
  log_.promised = ballot;
  Save();
}

}  // namespace paxos
