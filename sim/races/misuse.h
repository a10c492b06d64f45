// Part of Raftlab, under the MIT License (see LICENSE).
//
// A misuse is a mistake of C++, such as a use of freed memory. It ends no run. But it explains a later
// failure better than the broken rule does. Only runs with the race detector look for misuses.

#ifndef RAFTLAB_SIM_RACES_MISUSE_H_
#define RAFTLAB_SIM_RACES_MISUSE_H_

#include <string>
#include <vector>

#include "sim/border.h"

namespace sim::races {

// Whether the calling fiber should look. A process tells only its first misuse, which may cause others.
bool SeeksMisuse();

// Emits an Output of the kind kMisuse. `what` follows the fiber's name, as in "reads freed memory".
// `cause` may be another place, with a note of its own. REQUIRES: SeeksMisuse().
void TellMisuse(const std::string& what, Origin cause = {});
// The same for the use of an unset value, which is often harmless. A later TellMisuse replaces it.
void TellUnset(const std::string& what);

// The origins of that output, or none. A crash loses the outputs of its step.
const std::vector<Origin>& ToldMisuse();

// False for none, and for that of TellUnset.
inline bool IsGrave(const std::vector<Origin>& misuse) { return misuse.size() > 1; }

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_MISUSE_H_
