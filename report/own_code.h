// Part of Raftlab, under the MIT License (see LICENSE).
//
// The parts of a report that show the student's own lines. They start addr2line, so they are slow.

#ifndef RAFTLAB_REPORT_OWN_CODE_H_
#define RAFTLAB_REPORT_OWN_CODE_H_

#include <string>
#include <vector>

#include "report/text/section.h"
#include "sim/world/traced_outputs.h"

namespace sim {

// Several lines. The text names no node and no time, so it is the same in all runs with this race.
std::string DescribeRace(const Race& race);
// Its lines after the first one. They name the variable if the run has recorded variables.
ReportSection AccessesOfRace(const Race& race);
// Several lines about a mistake of C++. Empty if there is none.
std::string DescribeMisuse(const std::vector<Origin>& misuse);

// One line each, for findings that have not changed the run.
std::string DescribeRaceBriefly(const Race& race);
std::string DescribeHarmlessField(const Origin& origin);

// The same findings as records.
Warning WarningOfRace(const Race& race);
Warning WarningOfMisuse(const std::vector<Origin>& misuse);  // REQUIRES: there is one
Warning WarningOfHarmlessField(const Origin& origin);

}  // namespace sim

#endif  // RAFTLAB_REPORT_OWN_CODE_H_
