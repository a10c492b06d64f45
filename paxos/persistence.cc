// Part of Raftlab, under the MIT License (see LICENSE).
//
// Saving and forgetting.

#include <algorithm>
#include <utility>

#include "labgob/labgob.h"
#include "paxos/paxos.h"
#include "sim/check.h"

namespace paxos {

void Paxos::Save() { persister_->Save(labgob::Encode(state_)); }

void Paxos::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentState> saved =
      labgob::Decode<PersistentState>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  state_ = *std::move(saved);
}

void Paxos::HearDone(const std::vector<int64_t>& done) {
  const std::vector<int64_t> before = state_.done;
  for (size_t server = 0; server < done.size(); ++server) {
    state_.done[server] = std::max(state_.done[server], done[server]);
  }
  if (state_.done == before) return;
  state_.acceptors.erase(state_.acceptors.begin(), state_.acceptors.lower_bound(FirstKept()));
  decided_.erase(decided_.begin(), decided_.lower_bound(FirstKept()));
  Save();
}

int64_t Paxos::FirstKept() const { return 1 + *std::ranges::min_element(state_.done); }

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

}  // namespace paxos
