// Part of Raftlab, under the MIT License (see LICENSE).
//
// Results as JUnit XML, for CI servers. Each stage is a suite, and each test is a case. A failing
// test has a <failure> with the verdict as its type, the message, the report and the replay
// command. A test that the framework could not finish has an <error>. The XML is well-formed for
// any bytes in a student's text.

#ifndef RAFTLAB_RUNNER_RESULTS_JUNIT_REPORT_H_
#define RAFTLAB_RUNNER_RESULTS_JUNIT_REPORT_H_

#include <string>

#include "runner/results/results.h"

namespace runner {

std::string JunitReport(const Results& results);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_JUNIT_REPORT_H_
