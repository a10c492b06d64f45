// Part of Raftlab, under the MIT License (see LICENSE).
//
// Warns of a server that reads a real file. Such a file outlives the run and the server's crashes, so the
// same seed may give another run. The call itself goes on, and the warning is no event of the run.
//
// Only test programs link this. An isolated server runs in another program, whose seccomp filter refuses
// the call, with a warning of its own (sim/isolation/lockdown.h).

#ifndef RAFTLAB_TESTS_HARNESS_REAL_FILES_H_
#define RAFTLAB_TESTS_HARNESS_REAL_FILES_H_

#include <vector>

#include "sim/warning.h"

namespace tests {

// Switches the warnings on. They name `disk` as the simulated disk to use, which must be a literal.
void WatchRealFiles(const char* disk);

// Prints the warnings of this kind that the program has not printed yet.
void TellRealFiles(const std::vector<sim::Warning>& warnings);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_REAL_FILES_H_
