// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/version.h"

namespace grading {

std::string Version() { return RAFTLAB_VERSION; }

}  // namespace grading
