// Part of Raftlab, under the MIT License (see LICENSE).
//
// The verdict of a run, in one word.

#ifndef RAFTLAB_SIM_VERDICT_H_
#define RAFTLAB_SIM_VERDICT_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "labgob/enum_names.h"

namespace sim {

enum class Verdict : uint8_t {
  kPass,
  kSkip,              // the test's situation cannot arise here; the message says why
  kSafety,            // a rule of Raft or of the service was broken
  kLinearizability,   // a client saw a result that no single server could have given
  kLiveness,          // the service made no progress in time
  kBudget,            // too many RPCs, bytes, terms
  kContract,          // the program broke the rules of the lab's interface
  kDeadlock,          // fibers wait for each other
  kCrash,             // a signal, an escaped exception, a stack overflow
  kHang,              // a fiber computes, polls or blocks without end
  kNondeterministic,  // the same seed ran differently twice
  kFrameworkFault,    // an error of the framework; never costs a student anything
};

// In the order of the enum.
inline constexpr std::array<std::string_view, 12> kVerdictNames = {
    "pass",     "skip",  "safety", "linearizability",  "liveness",       "budget", "contract",
    "deadlock", "crash", "hang",   "nondeterministic", "framework-fault"};

constexpr std::string_view VerdictName(Verdict verdict) {
  return kVerdictNames[static_cast<size_t>(verdict)];
}

constexpr std::optional<Verdict> VerdictFromName(std::string_view name) {
  const auto found = std::ranges::find(kVerdictNames, name);
  if (found == kVerdictNames.end()) return std::nullopt;
  return static_cast<Verdict>(found - kVerdictNames.begin());
}

}  // namespace sim

template <>
struct labgob::EnumNames<sim::Verdict> {
  static constexpr const auto& names = sim::kVerdictNames;
};

#endif  // RAFTLAB_SIM_VERDICT_H_
