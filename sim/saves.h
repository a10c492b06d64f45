// Part of Raftlab, under the MIT License (see LICENSE).
//
// Saves in a process that keeps only the last save of each step (serve/node/outlet.h). In a test
// every save counts, because a crash may follow any of them.

#ifndef RAFTLAB_SIM_SAVES_H_
#define RAFTLAB_SIM_SAVES_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/border.h"

namespace sim {

// Declares that this process keeps only the last save of each step.
void KeepOnlyLastSaves();
bool KeepsOnlyLastSaves();

// Empties the parts of the step's earlier saves that `save` replaces. Their memory is then used
// again at once.
void FreeReplacedSaves(const Output& save, std::vector<Output>* earlier);

// The Output::id of a deferred save. Other saves have none.
inline constexpr uint64_t kDeferredSave = 1;

// Emits a save that has no bytes yet. REQUIRES: KeepsOnlyLastSaves().
void DeferSave(std::function<std::string()> encode);
// Call it after each step. If the last save is a deferred one, this function gives it its bytes.
void CompleteDeferredSave(std::vector<Output>* outputs);

}  // namespace sim

#endif  // RAFTLAB_SIM_SAVES_H_
