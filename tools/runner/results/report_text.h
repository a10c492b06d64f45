// Part of Raftlab, under the MIT License (see LICENSE).
//
// Results as text for a terminal: the table of tests, the failures, the summary and the score
// sheet. The same results always give the same text.

#ifndef RAFTLAB_RUNNER_RESULTS_REPORT_TEXT_H_
#define RAFTLAB_RUNNER_RESULTS_REPORT_TEXT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "runner/results/causes.h"
#include "runner/results/costs.h"
#include "runner/results/points.h"
#include "runner/results/results.h"

namespace runner {

// A table with fixed column widths, so that rows can be printed one by one.
class TestTable {
 public:
  TestTable(const std::vector<Test>& tests, bool colour);

  std::string Header() const;
  std::string Row(const TestResult& result) const;

 private:
  size_t name_width_;
  bool colour_;
};

// Describes one failing test: the report of its lowest failing seed, the number and kinds
// of failures, and the command for a replay. Empty for a test without failures and faults.
std::string FailureText(const TestResult& result, const std::string& strategy, bool colour);

// Describes the failures of all tests, grouped by cause, because one mistake may fail many tests.
// Each group has the names of its tests and the command that replays one run. Only the first group has
// a full report; the replays of the others end with theirs. Empty without failures and faults.
std::string CausesText(const Results& results, const std::vector<Cause>& causes, bool colour);

// Describes a new failure in a few lines, during the runs.
std::string FirstFailureText(const Run& run, const std::string& strategy, bool colour);

// "3 of 10 seeds failed: safety 2 (seeds 4, 9), liveness 1 (seed 7)", and a line about framework
// faults. Empty without failures and faults. `runs` is the total number of runs, because
// an abridged result does not have all of them (grade_json.h).
std::string HowOften(const TestResult& result, int64_t runs);

// The warnings and repeated runs of all tests, each text once. Empty if there are none.
// Notes about permitted extensions of the protocol appear only with `all_notes`.
std::string WarningsText(const Results& results, bool all_notes = true);

// Compares the messages, bytes and virtual time with those of the reference solution, and names the
// tests that need far more. Empty if no test has passed with seed 1.
std::string CostsText(const Results& results, const std::vector<UsualCost>& usual);

// The last lines: the counts, and the confidence that the passed seeds give.
std::string SummaryText(const Results& results, bool with_confidence = true);

// "0 failures in 200 seeds: a bug that shows in more than 1.5% of the seeds would have been seen
// with 95% confidence."
std::string ConfidenceText(int64_t seeds);

// Seeds in a short form: "1-4, 7, 9". After some ranges follows "and 12 more".
std::string SeedRanges(const std::vector<uint64_t>& seeds);

std::string ScoreSheetText(const ScoreSheet& sheet);

// The first warning of a mistake of C++, or "".
std::string FirstMisuse(const Results& results);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_REPORT_TEXT_H_
