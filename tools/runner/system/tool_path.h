// Part of Raftlab, under the MIT License (see LICENSE).
//
// Locates the compiler and its tools.

#ifndef RAFTLAB_RUNNER_SYSTEM_TOOL_PATH_H_
#define RAFTLAB_RUNNER_SYSTEM_TOOL_PATH_H_

#include <cstdlib>
#include <filesystem>
#include <string>

namespace runner {

// Returns the current path of a tool that was at `at_build` when this program was built. The portable
// archive comes from another machine, so its launcher names the folder of the tools.
inline std::string ToolPath(const std::filesystem::path& at_build) {
  const char* const folder = std::getenv("RAFTLAB_TOOLCHAIN");
  return folder == nullptr ? at_build : folder / at_build.filename();
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_TOOL_PATH_H_
