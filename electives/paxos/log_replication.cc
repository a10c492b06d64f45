// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PC] Phase 2, for each command (section 3). Unlike in Raft, an acceptor takes proposals in any
// order, so its log may have holes. It reports the last slot before its first hole.

#include <algorithm>
#include <optional>
#include <utility>

#include "paxos/paxos_log.h"
#include "sim/sim.h"

namespace paxos {

namespace {

constexpr absl::Duration kHeartbeat = absl::Milliseconds(110);
constexpr size_t kMostCommands = 128;  // in one message

}  // namespace

// ---- The leader. ----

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

// ---- The acceptor. ----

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

}  // namespace paxos
