// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tells the faults of the grader's machine from those of a submission.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_MACHINE_FAULTS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_MACHINE_FAULTS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "grading/model/runner_names.h"
#include "runner/catalog.h"
#include "runner/system/sandbox.h"

namespace grading {

// Fails if this machine has no sandbox, unless the user has passed --no-sandbox.
absl::Status CheckSandbox(const FoundSandbox& found, bool no_sandbox);

// Tries all that a grading needs, without any submission: isolated servers, and the compiler with
// its libraries. An error names the cause. Without this trial, each student would get that error.
absl::Status TryMachine(const Site& site);

// An error, as a sentence, unless a file of this size can be written into the folder.
absl::Status CheckRoom(const std::string& folder, int64_t bytes = int64_t{4} << 20);

// Does a program's output complain about the machine? A student can forge such words, so they are
// only a reason to try again.
bool BlamesTheMachine(std::string_view output);

// Does the compiler's driver report a killed compiler? The text of an #error does not count.
bool DriverReportsKill(const std::string& output);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_MACHINE_FAULTS_H_
