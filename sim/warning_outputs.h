// Part of Raftlab, under the MIT License (see LICENSE).
//
// How a warning crosses the border (border.h).

#ifndef RAFTLAB_SIM_WARNING_OUTPUTS_H_
#define RAFTLAB_SIM_WARNING_OUTPUTS_H_

#include <cstdint>

#include "sim/border.h"
#include "sim/warning.h"

namespace sim {

inline Output OutputOfWarning(const Warning& warning, Nanos at = 0) {
  return {.kind = Output::Kind::kWarning,
          .at = at,
          .id = static_cast<uint64_t>(warning.kind),
          .method = warning.place,
          .bytes = warning.text,
          .extra = warning.subject};
}

// A server may send any bytes. A kind that is unknown, or that only the judge determines, becomes kOther.
inline Warning WarningInOutput(const Output& output) {
  using Kind = Warning::Kind;
  constexpr size_t kLongestField = 1000;
  Warning warning = {.place = output.method.substr(0, kLongestField),
                     .text = output.bytes,
                     .subject = output.extra.substr(0, kLongestField)};
  for (const Kind kind : {Kind::kAssertion, Kind::kRefusal, Kind::kUninitialisedField,
                          Kind::kLogFormat, Kind::kPolling, Kind::kHeldLock}) {
    if (output.id == static_cast<uint64_t>(kind)) warning.kind = kind;
  }
  return warning;
}

}  // namespace sim

#endif  // RAFTLAB_SIM_WARNING_OUTPUTS_H_
