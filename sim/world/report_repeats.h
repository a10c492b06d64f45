// Part of Raftlab, under the MIT License (see LICENSE).
//
// Takes out of a report what it would say twice.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_REPORT_REPEATS_H_
#define RAFTLAB_SIM_WORLD_REPORT_REPEATS_H_

#include <string>
#include <vector>

namespace sim {

// Of events that come again and again, alone or in a short cycle, keeps the last ones and their number. The
// lines are those of Trace::LastNews.
std::vector<std::string> FoldedEvents(const std::vector<std::string>& lines);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_REPORT_REPEATS_H_
