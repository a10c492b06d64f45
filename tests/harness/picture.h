// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_TESTS_HARNESS_PICTURE_H_
#define RAFTLAB_TESTS_HARNESS_PICTURE_H_

#include <cstdint>
#include <map>
#include <string>

#include "report/run.h"
#include "report/viewer/headline.h"
#include "tests/harness/registry.h"

namespace tests {

// When a failure became likely, for the strip below the picture (explain/curve.h).
struct Likelihood {
  std::map<sim::Nanos, double> points;  // the part of runs that fail in the same way, by moment
  int64_t line = -1;                    // the event that made it likely
};

// Writes a page with the picture of a run (report/viewer/page.h). REQUIRES: the result has a recording.
void WritePicture(const std::string& path, const LabTest& test, const sim::RunOptions& options,
                  const sim::RunResult& result, const Likelihood& likelihood = {});

viewer::Headline HeadlineOf(const sim::RunResult& result);
// The last event of a failed run, in a few words.
const char* EndingOf(sim::Verdict verdict);

// Writes a file, or complains on standard error. `what` is its content, such as "the picture".
void WriteFile(const char* what, const std::string& path, const std::string& text);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_PICTURE_H_
