// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_SAVES_H_
#define RAFTLAB_SIM_SAVES_H_

namespace sim {

// From now on, a save empties the state of the step's earlier saves. This is for a process that keeps
// only the last one (serve/node/outlet.h). Their memory is then used again while it is in the cache.
void FreeReplacedSaves();

}  // namespace sim

#endif  // RAFTLAB_SIM_SAVES_H_
