// Part of Raftlab, under the MIT License (see LICENSE).
//
// The limits of a run. The labs have those of sim/rules.h. A project that uses the library may change
// them before its first run (tests/harness/project_host.cc).

#ifndef RAFTLAB_SIM_LIMITS_H_
#define RAFTLAB_SIM_LIMITS_H_

#include <cstdint>

#include "sim/rules.h"

namespace sim {

// Limits on the real resources of one run, far above the needs of any honest run.
inline constexpr int64_t kOutputLimitBytes = run_rules::kInterface.count() << 20;
inline constexpr int kCpuLimitSeconds = run_rules::kRealTime.count();
inline constexpr int kHangCpuSeconds = run_rules::kNoHang.count();  // in one turn of one fiber

struct RunLimits {
  int64_t stack_kib = run_rules::kNoCrash.count();  // of each fiber
  int64_t virtual_seconds = run_rules::kLength.count();
  int64_t cpu_seconds = run_rules::kRealTime.count();
  int64_t memory_mib = 0;  // of the run's process; 0: no limit
};

inline RunLimits g_limits;

}  // namespace sim

#endif  // RAFTLAB_SIM_LIMITS_H_
