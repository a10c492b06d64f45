// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/decisions.h"

#include "labgob/labgob.h"
#include "sim/machine.h"

namespace paxos {

std::optional<Decision> DecisionChannel::Receive(const char* file, int line) {
  std::optional<Decision> decision = Channel::Receive(file, line);
  if (decision.has_value()) {
    sim::Machine::Current()->Emit({.kind = sim::Output::Kind::kEvent,
                                   .method = "decide",
                                   .bytes = labgob::Encode(*decision)});
  }
  return decision;
}

}  // namespace paxos
