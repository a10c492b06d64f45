// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each turn of a fiber and each lock costs a little virtual time (sim/machine.h). With hundreds of
// ready fibers, a machine is busy for a long time, although none of its functions waits.

#ifndef RAFTLAB_SIM_WORLD_BUSY_TIME_H_
#define RAFTLAB_SIM_WORLD_BUSY_TIME_H_

#include "sim/border.h"

namespace sim {

// The sum of the node's steps that have ended with fibers still ready. Only differences have a meaning.
Nanos BusyTimeOf(NodeId node);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_BUSY_TIME_H_
