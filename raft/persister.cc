// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/persister.h"

#include <utility>

#include "sim/machine.h"
#include "sim/saves.h"
#include "sim/sim.h"

namespace raft {

void Persister::Save(std::string state) {
  const sim::races::Uninstrumented unwatched;  // a service may ask for the size at any time
  disk_.Wait();
  state_size_ = state.size();
  sim::Machine::Current()->Emit({.kind = sim::Output::Kind::kPersist, .bytes = std::move(state)});
}

void Persister::Save(std::string state, std::string snapshot) {
  disk_.Wait();
  // A service may read its snapshot on a fiber at boot, and cannot take Raft's mutex for that.
  const sim::races::Uninstrumented unwatched;
  // Saving the same bytes again keeps their buffer, which such a service may still be reading.
  if (snapshot != snapshot_) snapshot_ = std::move(snapshot);
  state_size_ = state.size();
  sim::Machine::Current()->Emit({.kind = sim::Output::Kind::kPersist,
                                 .has_extra = true,
                                 .bytes = std::move(state),
                                 .extra = snapshot_});
}

void Persister::SaveResultOf(std::function<std::string()> encode) {
  if (!sim::KeepsOnlyLastSaves()) return Save(encode());
  sim::DeferSave([this, encode = std::move(encode)] {
    std::string state = encode();
    state_size_ = state.size();
    return state;
  });
}

}  // namespace raft
