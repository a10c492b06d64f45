// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/campaign.h"

#include <vector>

#include "sim/sim.h"

namespace paxos {

void Campaign::Run() {
  seat_.replica.AwaitSaved();
  if (IsOpen()) TakePromise(seat_.me, seat_.replica.Report(args_.first));
  while (IsOpen()) {
    AskOthers();
    if (!seat_.choices.repeats_prepare) return;
    seat_.monitor.SleepFor(2 * seat_.choices.heartbeat);
  }
}

void Campaign::AskOthers() {
  // Longer than a call takes, and several silent acceptors still fit into the shortest timeout.
  constexpr absl::Duration kPatience = absl::Milliseconds(30);
  std::vector<int> unasked;
  for (int peer = 0; peer < std::ssize(seat_.peers); ++peer) {
    if (promisers_.contains(peer)) continue;
    unasked.insert(unasked.begin() + sim::Random::Int(0, std::ssize(unasked)), peer);
  }
  while (IsOpen() && !unasked.empty()) {
    const int peer = unasked.back();
    unasked.pop_back();
    seat_.monitor.Go("prepare", [peer, self = shared_from_this()] { self->Ask(peer); });
    if (!seat_.choices.prepares_in_turn) continue;
    const absl::Time end = sim::Now() + kPatience;
    while (IsOpen() && !promisers_.contains(peer) && sim::Now() < end) {
      seat_.monitor.SleepFor(absl::Milliseconds(2));
    }
    if (2 * (promisers_.size() + unasked.size()) <= seat_.peers.size()) return;
  }
}

bool Campaign::IsOpen() const {
  return seat_.replica.promised() == args_.ballot && 2 * promisers_.size() <= seat_.peers.size();
}

void Campaign::Ask(int peer) {
  const auto reply =
      seat_.monitor.Call<PrepareLogReply>(seat_.peers[peer], "PaxosLog.Prepare", args_);
  if (!reply.has_value()) return;
  if (reply->promised > seat_.replica.promised()) seat_.on_higher_ballot(reply->promised);
  if (reply->ok && IsOpen()) TakePromise(peer, *reply);
}

void Campaign::TakePromise(int acceptor, const PrepareLogReply& promise) {
  promisers_.insert(acceptor);
  if (promise.forgotten.through > seat_.replica.chosen()) seat_.replica.Forget(promise.forgotten);
  for (const auto& [slot, entry] : promise.accepted) {
    if (entry.ballot > named_[slot].ballot) named_[slot] = entry;
    if (seat_.choices.stores_reports) seat_.replica.Store(slot, entry);
  }
  if (!IsOpen()) on_victory_(named_);
}

}  // namespace paxos
