// Part of Raftlab, under the MIT License (see LICENSE).
//
// Values of a run as short words for a report. The values may be hostile.

#ifndef RAFTLAB_TESTS_CLUSTER_SHOWN_H_
#define RAFTLAB_TESTS_CLUSTER_SHOWN_H_

#include <string>
#include <string_view>

#include "absl/time/time.h"
#include "sim/border.h"

namespace tests::shown {

// "1.250 s".
std::string Time(sim::Nanos moment);
// A measured time, rounded to milliseconds: "20s", "1.25s" or "40ms".
std::string Duration(absl::Duration measured);
// The beginning of a name that a student's program has chosen, in printable letters.
std::string Name(std::string_view name);
// The fields of a message or a command, or its first bytes if labgob has not encoded it.
std::string Fields(std::string_view bytes);

}  // namespace tests::shown

#endif  // RAFTLAB_TESTS_CLUSTER_SHOWN_H_
