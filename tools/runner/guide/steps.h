// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps of a stage's page, for a guided skeleton. handout/pages/steps/STAGE.json is their table.

#ifndef RAFTLAB_RUNNER_GUIDE_STEPS_H_
#define RAFTLAB_RUNNER_GUIDE_STEPS_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/statusor.h"

namespace runner {

struct PageStep {
  std::string title;              // "voting"
  std::vector<std::string> text;  // the lines of its item on the page
  // The tests that check the step, simplest first. They fail without it, and need no later step.
  std::vector<std::string> passes;
  // The code that the task is about: functions such as "Raft::Lead", or files such as "raft/commit.cc".
  // A table may leave both lists out.
  std::vector<std::string> introduces = {};  // as the skeleton has left it, until this step
  std::vector<std::string> changes = {};
  // Optional: words such as "kSnapshot", which the code gains only with this step.
  std::vector<std::string> uses = {};
  std::string section = {};  // optional: the heading under which the page explains the step
};
BOOST_DESCRIBE_STRUCT(PageStep, (), (title, text, passes, introduces, changes, uses, section))

// Empty if the tree has no steps for the stage.
absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage);

// A step of a stage, or the whole stage after its last step (guided_steps.h).
struct GuidedStep {
  bool is_whole_stage() const { return number > steps; }

  std::string stage;
  int64_t number = 0;   // of the step, from 1 on
  int64_t steps = 0;    // of the stage
  int64_t checked = 0;  // the last earlier step that has checks, or 0
  std::string title;
};
BOOST_DESCRIBE_STRUCT(GuidedStep, (), (stage, number, steps, checked, title))

// As in "2B, step 3 of 6 (committing)".
std::string PlaceOf(const GuidedStep& position);

// The step's text for a terminal, and where its page explains it.
std::string TaskText(const PageStep& step, const std::string& stage);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_STEPS_H_
