// Part of Raftlab, under the MIT License (see LICENSE).
//
// A test program as ./lab starts it: it lists its tests, or runs jobs (run_record.h).

#ifndef RAFTLAB_TESTS_HARNESS_WORKER_H_
#define RAFTLAB_TESTS_HARNESS_WORKER_H_

#include <string>
#include <vector>

namespace tests {

// Each returns the program's exit code: 0, or 2 if the arguments are no good.
int ListTests();
int ListSituations();
int ServeJobs(const std::vector<std::string>& arguments);

// With `--reported SEED KEY`, which may come many times, the caller says that it has a report of this failure with
// that seed. The worker does not repeat a run with a higher seed that has only such failures, so its answer has no report.
inline std::string KeyOfFailure(const std::string& test, const std::string& rule,
                                const std::string& place) {
  return test + " " + rule + " " + place;
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_WORKER_H_
