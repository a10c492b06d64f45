// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which findings of the memory checks matter, by repeating the run. A report may only begin with a
// finding that can have changed its run, and correct code must get none.

#ifndef RAFTLAB_REPORT_FINDINGS_H_
#define RAFTLAB_REPORT_FINDINGS_H_

#include <string>

#include "report/run.h"

namespace sim {

// Repeats a run that has suspects with other bytes in uninitialised memory (races/uninitialised.h). If the
// run then takes another course, the responsible suspect becomes the result's misuse. Harmless suspects
// cost two repeats without a log, and a run without findings costs none. The verdict never changes, but
// in a passed run, the misuse may be a proven memory error.
void ExamineFindings(const RunOptions& options, const RunBody& body, RunResult* result);

// Returns the judge's lines about a run's messages and saves. Unlike in a replay, the servers run as `options`
// say, because their log would leave other bytes on their stacks.
std::string LogOfMessages(const RunOptions& options, const RunBody& body);

// For a seed that has run differently twice. Repeats it with and without the servers' log, and returns
// DescribeUnstableField() of the two runs (unstable_field.h).
std::string FindUnstableField(const RunOptions& options, const RunBody& body);

}  // namespace sim

#endif  // RAFTLAB_REPORT_FINDINGS_H_
