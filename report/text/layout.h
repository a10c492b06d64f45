// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the sections of a report into text, whole or within a number of rows.

#ifndef RAFTLAB_REPORT_TEXT_LAYOUT_H_
#define RAFTLAB_REPORT_TEXT_LAYOUT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "report/text/section.h"

namespace sim {

// The length of Run::report, which grades and result files store.
inline constexpr int64_t kRowsOfStoredReport = 60;
inline constexpr char kFactsTitle[] = "what the judge saw";

// Counts the rows that a terminal needs for the text, including those into which it breaks long words.
int64_t RowsOfText(const std::string& text);
// At most `most` bytes, the last three of which are dots if the line was longer.
std::string Abbreviated(const std::string& line, size_t most);

// Inserts the section at the place of its kind, unless it is empty.
void AddSection(ReportSection section, std::vector<ReportSection>* report);
// `replay` is the command that repeats the run. The evidence's guess, details, story and further events
// replace the judge's, so that nothing is told twice. Even an empty guess does. Its facts come first.
void AddVariableEvidence(const VariableEvidence& evidence, const std::string& replay,
                         std::vector<ReportSection>* report);

std::string WholeReportText(const std::vector<ReportSection>& report);
// Keeps the most useful lines that fit into `rows`. The sections keep their order.
std::string ShortReportText(const std::vector<ReportSection>& report, int64_t rows);

}  // namespace sim

#endif  // RAFTLAB_REPORT_TEXT_LAYOUT_H_
