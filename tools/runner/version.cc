// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/version.h"

namespace runner {

std::string Version() { return RAFTLAB_VERSION; }

}  // namespace runner
