// Part of Raftlab, under the MIT License (see LICENSE).
//
// The assertions of a lab's code that have failed in this process (soft_assert.h).

#ifndef RAFTLAB_SIM_FAILED_ASSERTS_H_
#define RAFTLAB_SIM_FAILED_ASSERTS_H_

#include <vector>

#include "sim/warning.h"

namespace sim {

// Gives a warning, once for each line, and stops a debugger. Outside of a server's fibers, there is no
// run to warn in, so the text goes to standard error.
void NoteFailedAssert(const char* condition, const char* file, int line);

// The warnings so far. A crash loses the outputs of its step, and often follows a failed assertion.
const std::vector<Warning>& FailedAsserts();

}  // namespace sim

#endif  // RAFTLAB_SIM_FAILED_ASSERTS_H_
