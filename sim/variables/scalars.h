// Part of Raftlab, under the MIT License (see LICENSE).
//
// The text of numbers, times and strings.

#ifndef RAFTLAB_SIM_VARIABLES_SCALARS_H_
#define RAFTLAB_SIM_VARIABLES_SCALARS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/variables/type.h"

namespace sim::variables {

// For the kinds from kSigned to kChronoTime. `bytes` begin at the member's offset.
std::string ScalarText(const Member& member, std::string_view bytes);

// ScalarText() writes a point in time as "@1.250000s", on its machine's clock. No user knows that clock,
// because a scenario can stop it. This turns each such point into "in 400 ms" or "20 ms ago".
std::string WithRelativeTimes(std::string_view text, int64_t machine_nanos);

// In quotes, with escapes. A long string shows both ends, because many strings grow at their end.
std::string StringText(std::string_view bytes);

// The first `count` bits, lowest first.
std::string BitsText(std::string_view bytes, size_t count);

// printf for one number.
std::string Formatted(const char* format, double number);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_SCALARS_H_
