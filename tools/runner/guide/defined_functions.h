// Part of Raftlab, under the MIT License (see LICENSE).
//
// The functions that a C++ file defines. The reader is no compiler: it accepts any text, and expands no
// macro. Comments and white space make no difference to its results, apart from the line numbers.

#ifndef RAFTLAB_RUNNER_GUIDE_DEFINED_FUNCTIONS_H_
#define RAFTLAB_RUNNER_GUIDE_DEFINED_FUNCTIONS_H_

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runner {

// A lambda is a part of the function around it.
struct DefinedFunction {
  bool HasLine(int line) const { return first_line <= line && line <= last_line; }

  std::string name;  // "Raft::Lead", also if the definition is inside the class
  int first_line = 0;
  int last_line = 0;
  std::string code;  // the whole definition
  // The code between its semicolons and braces, including a constructor's initialisers.
  std::set<std::string> statements;
};

struct FileCode {
  std::vector<DefinedFunction> functions;
  std::string rest;  // such as fields, constants and includes
};

FileCode SplitIntoFunctions(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_DEFINED_FUNCTIONS_H_
