// Part of Raftlab, under the MIT License (see LICENSE).
//
// The text of numbers, times and strings.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_VARIABLES_SCALARS_H_
#define RAFTLAB_SIM_VARIABLES_SCALARS_H_

#include <string>
#include <string_view>

#include "sim/variables/type.h"

namespace sim::variables {

// For the kinds from kSigned to kChronoTime. `bytes` begin at the member's offset.
std::string ScalarText(const Member& member, std::string_view bytes);

// In quotes, with escapes. A long string shows both ends, because many strings grow at their end.
std::string StringText(std::string_view bytes);

// The first `count` bits, lowest first.
std::string BitsText(std::string_view bytes, size_t count);

// printf for one number.
std::string Formatted(const char* format, double number);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_SCALARS_H_
