// Part of Raftlab, under the MIT License (see LICENSE).
//
// The history of one key, slot or configuration (sim::StateObject), across machines and boots: the
// distinct steps that wrote it, and the injected faults that touched it.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_OBJECT_HISTORY_H_
#define RAFTLAB_SIM_WORLD_OBJECT_HISTORY_H_

#include <span>

#include "sim/failure.h"
#include "sim/world/steps.h"

namespace sim::variables {

// In the order of time, up to `until`. If there are too many events, the latest ones are kept.
// Empty if no field has the object.
Lines HistoryOf(const StateObject& object, std::span<const Write> writes, Nanos until, size_t rows);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_OBJECT_HISTORY_H_
