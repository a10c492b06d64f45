// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the last screen tells a student whose climb has stopped at a step.

#ifndef RAFTLAB_RUNNER_STEP_ADVICE_H_
#define RAFTLAB_RUNNER_STEP_ADVICE_H_

#include <string>
#include <vector>

#include "runner/arrival.h"
#include "runner/catalog.h"
#include "runner/results/results.h"
#include "runner/steps.h"

namespace grading {

struct StepAdvice {
  // Set if the student has just arrived at the step, or has not begun it.
  std::string task;
  // If false, the task takes the place of the failure's story. Otherwise it comes before the story.
  bool needs_story = true;
  // Set if the evidence lies in the code of another step: "Raft::Lead()".
  std::string other_code;
};

// `failure` has its complete report. `wrong_write` are the places of the write that caused it, if known.
StepAdvice AdviceFor(const PageStep& step, const std::string& stage, StepArrival arrival,
                     const Run& failure, const std::vector<std::string>& wrong_write,
                     const Texts& files, const Site& site, const Catalog& catalog);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_STEP_ADVICE_H_
