// Part of Raftlab, under the MIT License (see LICENSE).
//
// `raftlab_staff lend-judge SUBMISSION STAGE` serves the scripts of practice/. It builds the
// submission in the sandbox, as grading does, and prints one line of JSON:
//
//   {"judge": PROGRAM, "arguments": [...], "tests": [...], "seeds": [...]}
//
// With these last arguments, the judge runs the submission's servers in the sandbox. This works
// until the command's standard input ends. `seeds` are the first seeds of the course key (--key).
// The exit code is 1 if the submission does not build.

#ifndef RAFTLAB_GRADING_COMMANDS_LEND_COMMAND_H_
#define RAFTLAB_GRADING_COMMANDS_LEND_COMMAND_H_

#include "grading/model/runner_names.h"
#include "runner/commands/tool.h"

namespace grading {

Action PrepareLendJudge(Arguments& line);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_LEND_COMMAND_H_
