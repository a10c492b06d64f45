// Part of Raftlab, under the MIT License (see LICENSE).
//
// The output of ./lab test after a failure. It ends on what the student needs first: the points, the
// failure to fix, its source line and the next command.

#ifndef RAFTLAB_RUNNER_RESULTS_SCREEN_H_
#define RAFTLAB_RUNNER_RESULTS_SCREEN_H_

#include <cstdint>
#include <string>
#include <vector>

#include "runner/results/causes.h"
#include "runner/results/points.h"
#include "runner/results/results.h"

namespace grading {

// The mistakes in the order in which to fix them: the most expensive first. If `symptom` is not null,
// it shows that a step of the page is missing (runner/steps.h), and its cause comes before all others.
std::vector<Cause> OrderedCauses(const Results& results, const ScoreSheet& sheet,
                                 const Run* symptom);

// A short notice of the first failure, while the other runs continue.
std::string EarlyNoticeText(const Run& run);

struct Screen {
  const Results& results;
  const ScoreSheet& sheet;
  const std::vector<Cause>& causes;  // from OrderedCauses(); not empty
  std::string remarks = {};          // other text that belongs below the report
  std::string step = {};             // the missing step, which replaces the list of mistakes
  int64_t other_rows = 0;            // that the command prints before or after this screen
  bool colour = false;
};

// Ends with the points, an excerpt of the first mistake's report, and the next command, within 30 rows.
std::string EndingText(const Screen& screen);

// CausesText(), with its report shortened to leave room for `rest` and the ending.
std::string ShortenedCausesText(const Screen& screen, const std::string& rest);

// The first mistake's report, the list of mistakes, and the ending. The report is shortened if the output
// would exceed 80 rows.
std::string ScreenText(const Screen& screen);

// Says how many failing tests have not got all seeds (runner/hopeless.h). Empty if there is none.
std::string StoppedTestsText(const Results& results);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_RESULTS_SCREEN_H_
