// Part of Raftlab, under the MIT License (see LICENSE).
//
// The zoo's results as text for a terminal, as an HTML page, and as JSON. All functions are pure.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_REPORT_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_REPORT_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/known_bugs/kill_matrix.h"

namespace grading {

// A mutant's line. `width` is the width of the column of names.
std::string MutantLine(const ZooEntry& entry, size_t width);

// The details of all problems in the zoo, the value of each test (if all tests were run on several bugs), and the
// counts.
std::string ZooSummary(const MutantPlan& plan, const std::vector<ZooEntry>& zoo);

// The line of counts: "150 mutants: 143 killed, 2 survived...".
std::string ZooCounts(const std::vector<ZooEntry>& zoo);

// `how` describes the way the zoo was run.
std::string KillMatrixHtml(const MutantPlan& plan, const std::vector<ZooEntry>& zoo,
                           const std::string& how);

// Where the programs and sources of a built bug are.
struct BugPaths {
  std::string tests;    // the program that loads the servers
  std::string library;  // the servers. The changed sources are in the same folder
};

// The report about a single known bug: its mistake, and the failure as a student would read it.
// `changed_lines` are those of its MutantBuild. The report of a control has only its failure.
std::string BugReport(const ZooEntry& entry, const std::string& changed_lines,
                      const BugPaths& paths);

// Each mutant has its own file, so that a run can resume.
std::string MutantJson(const MutantResult& result);
absl::StatusOr<MutantResult> MutantFromJson(std::string_view text);

// All results and the conclusions.
std::string KillMatrixJson(const std::vector<Test>& tests, const std::vector<ZooEntry>& zoo);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_REPORT_H_
