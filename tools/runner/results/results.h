// Part of Raftlab, under the MIT License (see LICENSE).
//
// The results model: the runs and how they ended, but not their presentation. Every exporter
// (terminal, JSON, JUnit, score sheet) reads only this model.

#ifndef RAFTLAB_RUNNER_RESULTS_RESULTS_H_
#define RAFTLAB_RUNNER_RESULTS_RESULTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "runner/results/verdict.h"
#include "tests/harness/run_record.h"

namespace runner {

using tests::Run;
using tests::Test;

struct Stage {
  std::string name;     // "2A"
  std::string lab;      // "2"
  std::string program;  // "raft_tests", in the build's tests/
  double percent = 0;   // of the lab; the stages of a lab sum to 100
  std::string title;

  bool operator==(const Stage&) const = default;
};
BOOST_DESCRIBE_STRUCT(Stage, (), (name, lab, program, percent, title))

// 0 if there are no values.
double MedianOf(std::vector<double> values);

// Is the warning about a data race or a memory error that the run also has as a violated rule?
bool IsViolation(const sim::Warning& warning, const Run& run);

// The runs of one test.
struct TestResult {
  Test test;
  std::vector<Run> runs;  // ascending by seed; fewer than planned after an interruption
  // Seeds that had no time left. Those in `lost` count as failures, because the submission was
  // slow. Those in `missing` are not its fault.
  int lost = 0;
  int missing = 0;

  int Count(Verdict verdict) const;
  int failures() const;
  int graded() const;  // runs that count: no skips, no framework faults
  // The failures that cost points of this test. The others broke only excused rules.
  int losses() const;

  // The failure with the lowest seed, or nullptr.
  const Run* FirstFailure() const;

  // The end of the first run that costs points of this test, or nullptr.
  const Run* FirstLoss() const;

  // The first failure's verdict, else a framework fault, else pass. A skip if no run counts.
  Verdict Summary() const;

  // Seeds by verdict, only for failures and faults.
  std::map<Verdict, std::vector<uint64_t>> SeedsByFailure() const;

  // The median over the runs that count, or 0 if there are none.
  template <typename Number>
  double Median(Number Run::*field) const {
    std::vector<double> values;
    for (const Run& run : runs) {
      if (run.verdict == Verdict::kSkip || run.verdict == Verdict::kFrameworkFault) continue;
      values.push_back(static_cast<double>(run.*field));
    }
    return MedianOf(values);
  }

  bool operator==(const TestResult&) const = default;
};
BOOST_DESCRIBE_STRUCT(TestResult, (), (test, runs, lost, missing))

// The results of one command.
struct Results {
  std::string command;   // "test" or "grade"
  std::string strategy;  // as selected
  std::vector<uint64_t> seeds;
  std::vector<TestResult> tests;  // in the test programs' order
  double real_seconds = 0;
  int interrupted_by = 0;  // the signal that stopped the runs early, or 0
  std::string fault;       // why the framework gave up, or empty

  int runs() const;
  int failed_tests() const;
  int faulty_tests() const;  // with at least one framework fault

  bool operator==(const Results&) const = default;
};
BOOST_DESCRIBE_STRUCT(Results, (),
                      (command, strategy, seeds, tests, real_seconds, interrupted_by, fault))

using tests::Job;

// The scheduling strategies, and the default.
inline constexpr std::string_view kStrategies[] = {"random", "pct", "fifo", "mix"};
inline constexpr std::string_view kDefaultStrategy = "mix";

// The command that replays this run: "./lab replay Raft2B.Backup --seed 17".
std::string ReplayLine(const Run& run, std::string_view strategy);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_RESULTS_H_
