// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the student's current files say about a step: whether they have begun it.

#ifndef RAFTLAB_RUNNER_GUIDE_STEP_CODE_H_
#define RAFTLAB_RUNNER_GUIDE_STEP_CODE_H_

#include <string>
#include <vector>

#include "runner/guide/steps.h"
#include "runner/labs.h"
#include "runner/solution/source_tree.h"

namespace runner {

// The student's files in the lab of this test program, and in the labs below it.
Texts FilesOfLab(const std::string& root, const std::vector<Lab>& labs, const std::string& program);

// True if the step introduces code, and all of that is still the skeleton's. A function that the
// student has renamed or removed counts as begun.
bool IsUntouched(const PageStep& step, const Texts& files, const Texts& skeleton);

// True if the step introduces code, and none of that is the skeleton's any more.
bool HasNoStubLeft(const PageStep& step, const Texts& files, const Texts& skeleton);

// For a step without stubs. True if the files show that the student has not begun it: the code that only
// this step changes is as at the start of the stage, and none of its `uses` has been added.
bool IsUntouchedSince(const Texts& at_start, const Texts& files, const PageStep& step,
                      const std::vector<PageStep>& earlier_steps);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_STEP_CODE_H_
