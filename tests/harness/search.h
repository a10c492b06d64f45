// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tries all runs of the tests' scenarios with one deviation, then all with two (tests/cluster/sweep.h).
//
//   raft_tests --search PATTERN[,PATTERN...] [--seed S] [--seconds N] [--deviations N] [--html FILE]
//
// A pattern names tests, as in 'Raft2B.*'. The seed gives the timers, and all other choices. Nothing is
// pruned: the judge does not see a server's state, so it cannot know that two runs have met.

#ifndef RAFTLAB_TESTS_HARNESS_SEARCH_H_
#define RAFTLAB_TESTS_HARNESS_SEARCH_H_

#include <string>
#include <vector>

namespace tests {

// Returns the exit code: 0 if all runs pass, 1 if one fails, 2 for bad arguments.
int Search(const std::vector<std::string>& arguments);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_SEARCH_H_
