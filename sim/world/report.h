// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run, for a student.

#ifndef RAFTLAB_SIM_WORLD_REPORT_H_
#define RAFTLAB_SIM_WORLD_REPORT_H_

#include <string>
#include <utility>
#include <vector>

#include "sim/report_section.h"
#include "sim/world/run.h"

namespace sim {

// Splits a message after its first sentence, which tells the event.
std::pair<std::string, std::string> SplitMessage(const std::string& message);

// Returns the whole report: the broken rule, the facts, the code and the last events. `name` is the
// test's name, `replay` the command that repeats the run.
std::vector<ReportSection> BuildReport(const RunResult& result, const std::string& name,
                                       const RunOptions& options, const std::string& replay);

// The same report as text, in at most 60 lines. The text ends with a newline.
std::string FormatReport(const RunResult& result, const std::string& name,
                         const RunOptions& options, const std::string& replay);

// Returns the whole first sentence of a message, and the other sentences.
std::pair<std::string, std::string> SplitSentences(const std::string& message);

// The section of a report with the warnings that cannot explain a failure, one for each mistake.
std::string FormatWarnings(const std::vector<Warning>& warnings);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_REPORT_H_
