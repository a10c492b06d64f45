// Part of Raftlab, under the MIT License (see LICENSE).
//
// The launcher ./lab builds only the programs that a command needs, but it does not know the options.
// So it first runs the tool with the variable RAFTLAB_PARSE_ONLY. The tool then executes nothing,
// and prints the command line as it has understood it. Help and errors appear as usual.

#ifndef RAFTLAB_RUNNER_PARSED_COMMAND_H_
#define RAFTLAB_RUNNER_PARSED_COMMAND_H_

#include <string>

namespace CLI {
class App;
}

namespace grading {

// The exit code that tells ./lab that the output is a parsed command.
inline constexpr int kParsed = 100;

bool IsParseOnly();

// One line for each value of each given option: "NAMES 2A", "--seeds 3", "--gdb true".
std::string ParsedCommandText(const CLI::App& command);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_PARSED_COMMAND_H_
