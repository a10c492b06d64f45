// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs one seed and prints its log, one line per event: time, server, topic, text.
//
//   raft_tests --replay Suite.Test --seed S [--strategy NAME] [--log TOPIC,...] [--node N]
//              [--from T] [--until T] [--tape FILE] [--record FILE] [--html FILE]
//              [--no-fork] [--check-determinism] [--without N,...] [--var NAMES] [--state [T]]
//   raft_tests --explain Suite.Test --seed S [--strategy NAME] [--html FILE]
//
// Times are virtual seconds. These options change what is done with the run:
//
//   --html FILE           writes a page with a picture of the run (report/viewer/), in place of the log
//   --variables           adds the servers' variables to the page; pages for the public go without
//   --var NAMES           prints the changes of these fields, in place of the log (sim/variables/)
//   --state [T]           prints the fields at this time, or at the end of the run
//   --wrong-write         prints a line with the protocol's fields, and then the first write that went wrong
//   --evidence            prints what the variables say about the failure, as JSON (sim::VariableEvidence)
//   --expect-hash HASH    with these two: prints no finding about a run with another hash
//   --story               prints only the story of the failure, as ./lab test shows it
//   --no-fork             keeps the run in this process, for a debugger, which then stops at --from
//   --check-determinism   runs the seed twice, and shows the first difference
//   --record FILE         writes all choices of the run to a file
//   --tape FILE           reads all choices from this file, instead of drawing them
//   --without N,...       leaves out these faults of the test; --explain finds out which
//
// --explain looks for a shorter run with the same failure, and tells its story (tests/explain/).

#ifndef RAFTLAB_TESTS_HARNESS_REPLAY_H_
#define RAFTLAB_TESTS_HARNESS_REPLAY_H_

#include <string>
#include <vector>

#include "report/run.h"
#include "tests/harness/registry.h"

namespace tests {

// Explains a failed run; see tests/explain/explain.h. Without this folder, there is no --explain.
using Explanation = int (*)(const LabTest& test, const sim::RunOptions& options,
                            const std::string& page);
void SetExplain(Explanation explanation);

// Returns the exit code: 0 if the run passed, 1 if it failed, 2 for bad arguments.
int Replay(const std::vector<std::string>& arguments);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_REPLAY_H_
