// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_SAVES_H_
#define RAFTLAB_SIM_SAVES_H_

namespace sim {

// From now on, a save empties the parts of the step's earlier saves that it replaces. This is for a
// process that keeps only the last one (serve/node/outlet.h). Their memory is then used again at once.
void FreeReplacedSaves();

}  // namespace sim

#endif  // RAFTLAB_SIM_SAVES_H_
