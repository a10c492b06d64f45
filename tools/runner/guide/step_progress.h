// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remembers the furthest step that a student has reached in each stage, and the code with which they
// arrived there. Until that code changes, they cannot have begun the step, so `./lab test` shows its task.
// No verdict depends on this memory, and a missing or damaged one means that no step was reached.
//
// The file arrival-STAGE in ProgressFolder() has the step's number and the DigestOfCode(). `start` and
// `next` write it with the number 0, and copy the student's files into start-STAGE.json
// (tools/launcher/progress.py).

#ifndef RAFTLAB_RUNNER_GUIDE_STEP_PROGRESS_H_
#define RAFTLAB_RUNNER_GUIDE_STEP_PROGRESS_H_

#include <cstdint>
#include <string>

#include "runner/catalog.h"
#include "runner/guide/steps.h"
#include "runner/solution/source_tree.h"

namespace runner {

enum class StepProgress : uint8_t {
  kLongAgo,  // the code has changed since the first test that reached this step
  kJustNow,  // from a step nearby, or with code that shows no beginning of this step
  kByLeap,   // past many steps, or in a stage's first test, so the student may have begun this one
};
// `files` are from FilesOfLab().
StepProgress ProgressAt(const Site& site, const GuidedStep& position, const std::string& code,
                        const Texts& files);

// Does nothing if an earlier test has come as far, or if the tree cannot be written.
void RememberProgress(const Site& site, const GuidedStep& position, const std::string& code,
                      const Texts& files);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_STEP_PROGRESS_H_
