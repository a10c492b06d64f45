// Part of Raftlab, under the MIT License (see LICENSE).
//
// The disk of a machine, for a protocol of your own. The labs have raft::Persister instead.

#ifndef RAFTLAB_SIM_SAVE_STATE_H_
#define RAFTLAB_SIM_SAVE_STATE_H_

#include <string>
#include <utility>

#include "sim/border.h"
#include "sim/machine.h"

namespace sim {

// Replaces the state on this machine's disk, atomically. After a crash, the machine finds the state
// in BootImage::state. The call waits only if the test has asked for slow disks.
inline void SaveState(std::string state) {
  Machine::Current()->disk().Wait();
  Machine::Current()->Emit({.kind = Output::Kind::kPersist, .bytes = std::move(state)});
}

}  // namespace sim

#endif  // RAFTLAB_SIM_SAVE_STATE_H_
