// Part of Raftlab, under the MIT License (see LICENSE).
//
// A misuse is a mistake of C++, mostly a memory error such as a use after free. It ends no run, but
// it explains a later failure better than the broken rule does. Only runs with the race detector
// look for misuses.

#ifndef RAFTLAB_SIM_RACES_MISUSE_H_
#define RAFTLAB_SIM_RACES_MISUSE_H_

#include <string>
#include <vector>

#include "sim/border.h"

namespace sim::races {

// True if the calling fiber has the detector, and this process has reported no memory error yet. Only
// the first one is reported, because it may cause the others.
bool SeeksMisuse();

// Emits an Output of the kind kMisuse. `what` follows the fiber's name, as in "reads freed memory".
// `cause` may be another place, with a note of its own. REQUIRES: SeeksMisuse().
void TellMemoryError(const std::string& what, Origin cause = {});
// The same for a likely mistake whose behaviour is defined, and which therefore violates no rule.
void TellMisuse(const std::string& what);

// Returns the origins of the misuse that this process has reported, or else the origin of the latest
// suspect (uninitialised.h), or none. A crash loses the outputs of its step, so its report asks here.
std::vector<Origin> ToldMisuse();

// A certain mistake has two origins: the use, and its cause, which may be empty. The read of an
// uninitialised value has only the first.
inline bool IsCertain(const std::vector<Origin>& misuse) {
  constexpr size_t kUseAndCause = 2;
  return misuse.size() == kUseAndCause;
}

inline bool IsMemoryError(const std::vector<Origin>& misuse) {
  return !misuse.empty() && misuse.front().is_memory_error;
}

// A run keeps its first memory error, or else its first misuse. `known` may be empty.
inline bool Supersedes(const std::vector<Origin>& later, const std::vector<Origin>& known) {
  return known.empty() || (IsMemoryError(later) && !IsMemoryError(known));
}

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_MISUSE_H_
