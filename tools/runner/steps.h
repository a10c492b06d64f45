// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps of a stage's page, for a guided skeleton. handout/pages/steps/STAGE.json is their table.
// Steps give no points, and change no verdict.

#ifndef RAFTLAB_RUNNER_STEPS_H_
#define RAFTLAB_RUNNER_STEPS_H_

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/statusor.h"
#include "runner/results/results.h"

namespace grading {

struct PageStep {
  std::string title;              // "voting"
  std::vector<std::string> text;  // the lines of its item on the page
  // The signs that the step works. If a step names no test, it also works when the next one does.
  std::vector<std::string> passes;   // tests that pass with most seeds
  std::vector<std::string> reaches;  // situations that some run reaches
  std::vector<std::string> keeps;    // rules that no run breaks
};
BOOST_DESCRIBE_STRUCT(PageStep, (), (title, text, passes, reaches, keeps))

struct MissingStep {
  std::string stage;
  size_t number = 0;  // from 1 on; all earlier steps work
  PageStep step;
};

// Empty if the tree has no steps for the stage.
absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage);

// The first step that does not work. `reached` has the ids of situations. REQUIRES: all tests of the
// stage have run.
std::optional<MissingStep> FindMissingStep(const std::string& stage,
                                           const std::vector<PageStep>& steps,
                                           const Results& results,
                                           const std::set<std::string>& reached);

// A failed run that shows the step best, or null.
const Run* FailureOfStep(const MissingStep& missing, const Results& results);

// Puts the step in place of each report's guess. The guess assumes a finished stage, and would blame
// correct code.
void BlameStep(const MissingStep& missing, Results* results);

// "2A: Steps 1 to 3 work. Next: step 4, voting.", and the step's text.
std::string StepText(const MissingStep& missing);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_STEPS_H_
