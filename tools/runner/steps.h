// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps of a stage's page, for a guided skeleton. handout/pages/steps/STAGE.json is their table.
// Steps give no points, and change no verdict and no report.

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
  // The step is seen as soon as one run passes one of these tests, or reaches one of these situations.
  // Each test fails without the step, and needs no later step. A step without tests is also seen with
  // the next step, because some designs never reach its situations.
  std::vector<std::string> passes;
  std::vector<std::string> reaches;
  // Code without the step breaks one of these rules, in the step's tests if it has any. Other failures
  // are mistakes in written code. If the list is empty, each failure counts.
  std::vector<std::string> keeps;
};
BOOST_DESCRIBE_STRUCT(PageStep, (), (title, text, passes, reaches, keeps))

struct MissingStep {
  std::string stage;
  size_t number = 0;  // from 1 on; all earlier steps work
  PageStep step;
  const Run* failure = nullptr;  // shows that the step is missing; points into the results
};

// Empty if the tree has no steps for the stage.
absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage);

// The titles of the steps whose behaviour these runs have shown. `reached` has the ids of their situations.
std::set<std::string> SeenSteps(const std::vector<PageStep>& steps, const Results& results,
                                const std::set<std::string>& reached);

// The first step that is not in `seen`, and whose absence explains a failure. There is none if a test of
// an earlier step fails, because that mistake may hide all later steps.
// REQUIRES: all tests of the stage have run.
std::optional<MissingStep> FindMissingStep(const std::string& stage,
                                           const std::vector<PageStep>& steps,
                                           const Results& results,
                                           const std::set<std::string>& seen);

// One row that names the step, and points to its text.
std::string StepText(const MissingStep& missing);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_STEPS_H_
