// Part of Raftlab, under the MIT License (see LICENSE).
//
// [PB] Saving and forgetting. An acceptor saves before it answers, because a lost promise could let
// two values be chosen. The saved state would grow for ever, so the servers forget each slot that
// all services are done with.

#include <algorithm>
#include <utility>

#include "labgob/labgob.h"
#include "paxos/paxos.h"
#include "sim/check.h"

namespace paxos {

// ---- Saving. ----

void Paxos::Save() { persister_->Save(labgob::Encode(state_)); }

void Paxos::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentState> saved =
      labgob::Decode<PersistentState>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  state_ = *std::move(saved);
}

// ---- Forgetting. ----

void Paxos::Done(int64_t slot) {
  sim::MutexLock lock(&mu_);
  std::vector<int64_t> done = state_.done;
  done[me_] = slot;
  HearDone(done);
}

int64_t Paxos::Min() {
  sim::MutexLock lock(&mu_);
  return FirstKept();
}

void Paxos::HearDone(const std::vector<int64_t>& done) {
  const std::vector<int64_t> before = state_.done;
  // News may be late, so a number never decreases.
  for (size_t server = 0; server < done.size(); ++server) {
    state_.done[server] = std::max(state_.done[server], done[server]);
  }
  if (state_.done == before) return;
  state_.acceptors.erase(state_.acceptors.begin(), state_.acceptors.lower_bound(FirstKept()));
  decided_.erase(decided_.begin(), decided_.lower_bound(FirstKept()));
  Save();
}

// A server that is away still needs its slots, so the slowest service decides.
int64_t Paxos::FirstKept() const { return 1 + *std::ranges::min_element(state_.done); }

}  // namespace paxos
