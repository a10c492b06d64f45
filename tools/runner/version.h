// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_RUNNER_VERSION_H_
#define RAFTLAB_RUNNER_VERSION_H_

#include <string>

namespace runner {

// The version of Raftlab, as MAJOR.MINOR.PATCH. Its home is project() in the top CMakeLists.txt.
std::string Version();

}  // namespace runner

#endif  // RAFTLAB_RUNNER_VERSION_H_
