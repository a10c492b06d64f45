// Part of Raftlab, under the MIT License (see LICENSE).
//
// The values of the standard clocks when a run begins.

#ifndef RAFTLAB_SIM_CLOCK_STARTS_H_
#define RAFTLAB_SIM_CLOCK_STARTS_H_

#include <cstdint>

namespace sim {

inline constexpr int64_t kEpochSeconds = 1'000'000'000;  // of the wall clock
inline constexpr int64_t kBootSeconds = 1'000;           // monotonic clocks begin with some uptime

}  // namespace sim

#endif  // RAFTLAB_SIM_CLOCK_STARTS_H_
