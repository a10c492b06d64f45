// Part of Raftlab, under the MIT License (see LICENSE).
//
// Warnings cross the border as sentences. These beginnings tell the kinds that reports and grades act on.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WARNING_KINDS_H_
#define RAFTLAB_SIM_WARNING_KINDS_H_

#include <string_view>

namespace sim {

inline constexpr char kAssertWarning[] = "failed assertion: ";
inline constexpr char kRefusalWarning[] = "a server asked the operating system for ";
inline constexpr char kRealFileWarning[] = "a server reads the real file ";

// Such a warning heads the report of a failed run.
inline bool MayExplainFailure(std::string_view warning) {
  return warning.starts_with(kAssertWarning) || warning.starts_with(kRefusalWarning) ||
         warning.starts_with(kRealFileWarning);
}

}  // namespace sim

#endif  // RAFTLAB_SIM_WARNING_KINDS_H_
