// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the last screen tells a student whose test has stopped at a step.

#ifndef RAFTLAB_RUNNER_GUIDE_STEP_ADVICE_H_
#define RAFTLAB_RUNNER_GUIDE_STEP_ADVICE_H_

#include <string>

#include "runner/catalog.h"
#include "runner/guide/step_progress.h"
#include "runner/guide/steps.h"
#include "runner/results/results.h"

namespace runner {

struct StepAdvice {
  // Set if the student has just arrived at the step, or has not begun it.
  std::string task;
  // If false, the task takes the place of the failure's story. Otherwise it comes before the story.
  bool needs_story = true;
};

// `failure` has its complete report.
StepAdvice AdviceFor(const PageStep& step, const std::string& stage, StepProgress progress,
                     const Run& failure, const Texts& files, const Site& site);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_STEP_ADVICE_H_
