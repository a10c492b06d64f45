// Part of Raftlab, under the MIT License (see LICENSE).
//
// One mistake may fail many tests. This groups failed runs by what went wrong.

#ifndef RAFTLAB_RUNNER_RESULTS_CAUSES_H_
#define RAFTLAB_RUNNER_RESULTS_CAUSES_H_

#include <string>
#include <utility>
#include <vector>

#include "runner/results/results.h"

namespace runner {

struct Cause {
  struct In {
    const TestResult* test = nullptr;
    const Run* first = nullptr;  // the first run with this cause
    int runs = 0;
    int losses = 0;   // runs that this cause has ended
    int stalled = 0;  // runs that went on after this first cause, and then did not count
  };
  std::string key;  // the id of the broken rule, and the source line
  std::vector<In> tests;

  // A run with this cause; if possible, one with a report.
  const Run& first() const;
  // The id of the rule, or the verdict of a failure that names no rule.
  std::string name() const;
};

// The key of the cause of a failed run.
std::string CauseOf(const Run& run, bool by_place = true);

// Causes with the most failing tests come first. Without `by_place`, a crash is the same mistake
// wherever it happens, because places differ between submissions.
std::vector<Cause> FindCauses(const std::vector<TestResult>& tests, bool by_place = true);
inline std::vector<Cause> FindCauses(const Results& results, bool by_place = true) {
  return FindCauses(results.tests, by_place);
}

// Splits a message into what happened, and all other sentences.
std::pair<std::string, std::string> FirstSentence(const std::string& message);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_CAUSES_H_
