// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RUNNER_COMMAND_LINE_H_
#define RAFTLAB_RUNNER_COMMAND_LINE_H_

#include <CLI/CLI.hpp>

#include "absl/status/status.h"

namespace grading {

// One sentence about the wrong option of `./lab COMMAND`. The messages of CLI11 itself are hard to
// understand for a reader who does not know CLI11.
absl::Status OptionError(const CLI::App& command, const CLI::ParseError& error);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_COMMAND_LINE_H_
