// Part of Raftlab, under the MIT License (see LICENSE).
//
// Numbers that show a memory error: the patterns of fresh and freed memory (sim/memory.h), and huge
// terms and indices. A program that reads such a number usually fails later, and seems to break a rule.

#ifndef RAFTLAB_REPORT_IMPOSSIBLE_VALUES_H_
#define RAFTLAB_REPORT_IMPOSSIBLE_VALUES_H_

#include <string>
#include <string_view>

namespace sim {

// Returns sentences about the first such number in `text`, or nothing if there is none.
std::string ExplainImpossibleValue(std::string_view text);

}  // namespace sim

#endif  // RAFTLAB_REPORT_IMPOSSIBLE_VALUES_H_
