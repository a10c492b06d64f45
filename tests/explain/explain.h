// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains a failed run as a short story:
//
//   raft_tests --explain Suite.Test --seed S [--strategy NAME] [--html FILE]
//
// First it looks for a shorter run that fails in the same way at the same place: with another seed, and with fewer
// faults. Then it asks which event made the failure likely (curve.h), and where the broken rule has
// consequences. Progress goes to standard error. After Ctrl-C, the best story so far is printed.
//
// A course may hand out the labs without this folder. Then there is no --explain.

#ifndef RAFTLAB_TESTS_EXPLAIN_EXPLAIN_H_
#define RAFTLAB_TESTS_EXPLAIN_EXPLAIN_H_

#include <string>

#include "report/run.h"
#include "tests/harness/registry.h"

namespace tests {

// Returns the exit code: 0 if the run passes, and 1 if it fails or is skipped.
// `page` is a file for the picture, or empty.
int Explain(const LabTest& test, const sim::RunOptions& options, const std::string& page);

}  // namespace tests

#endif  // RAFTLAB_TESTS_EXPLAIN_EXPLAIN_H_
