// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run, for a student.

#ifndef RAFTLAB_REPORT_REPORT_H_
#define RAFTLAB_REPORT_REPORT_H_

#include <string>
#include <utility>
#include <vector>

#include "report/run.h"
#include "report/text/section.h"

namespace sim {

// Returns the whole report: the broken rule, the facts, the code and the last events. `name` is the
// test's name, `replay` the command that repeats the run.
std::vector<ReportSection> BuildReport(const RunResult& result, const std::string& name,
                                       const RunOptions& options, const std::string& replay);

// The same report as text, in at most 60 lines. The text ends with a newline.
std::string FormatReport(const RunResult& result, const std::string& name,
                         const RunOptions& options, const std::string& replay);

// The section of a report with the warnings that cannot explain a failure, one for each mistake.
std::string FormatWarnings(const std::vector<Warning>& warnings);

}  // namespace sim

#endif  // RAFTLAB_REPORT_REPORT_H_
