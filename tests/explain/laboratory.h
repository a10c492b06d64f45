// Part of Raftlab, under the MIT License (see LICENSE).
//
// Repeats a failed run with changes, and compares how the repetitions fail.

#ifndef RAFTLAB_TESTS_EXPLAIN_LABORATORY_H_
#define RAFTLAB_TESTS_EXPLAIN_LABORATORY_H_

#include <string>
#include <vector>

#include "report/run.h"
#include "tests/harness/registry.h"

namespace tests {

// Equal for runs that violate the same rule and, after a crash, have the same backtrace. A failure without
// a rule is known by its verdict and the letters of its first sentence.
std::string SignatureOf(const sim::RunResult& result);

// The instructions behind the output that has violated a rule. Empty if no single output has, as in a timeout.
// REQUIRES: the run was verbose.
std::vector<uint64_t> CodeOfViolation(const sim::RunResult& result);

class Laboratory {
 public:
  // All runs together may use `budget` seconds of processor time.
  Laboratory(const LabTest& test, double budget) : test_(test), budget_(budget) {}

  // Runs all, several at a time. Returns the results in the same order. Some at the end are missing
  // if the budget is used up, or after Ctrl-C.
  std::vector<sim::RunResult> Run(const std::vector<sim::RunOptions>& runs);
  sim::RunResult Run(const sim::RunOptions& run);

  // True if this part of the budget is used up, or after Ctrl-C.
  bool IsOver(double part = 1) const;

 private:
  const LabTest& test_;
  const double budget_;
  double used_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_EXPLAIN_LABORATORY_H_
