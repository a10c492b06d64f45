// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last screen of ./lab test after a failure: the progress, one story, and the next command.

#ifndef RAFTLAB_RUNNER_RESULTS_SCREEN_H_
#define RAFTLAB_RUNNER_RESULTS_SCREEN_H_

#include <string>
#include <vector>

#include "report/text/failure_story.h"
#include "runner/results/causes.h"
#include "runner/results/points.h"
#include "runner/results/results.h"

namespace runner {

// The mistakes in the order in which to fix them: by the simplest test that shows each, and within one
// test by price. A crash in most failing tests comes first, because it hides their other results.
std::vector<Cause> OrderedCauses(const Results& results, const ScoreSheet& sheet,
                                 const std::vector<Test>& simplest_first);

// The points and the number of passing tests, in a row for each stage.
std::string StageRows(const ScoreSheet& sheet);

// Takes the place of StageRows() if only some tests of a stage have run, because their points would
// look like the stage's score. `is_rerun` means that each of these tests had failed before.
std::string SubsetRow(const Results& results, bool is_rerun);

// Says how many failing tests have not got all seeds (runner/early_stop.h). Empty if there is none.
std::string StoppedTestsText(const Results& results);

// As in "raft.one-vote (costs 4.0 points in 2A; fails 3 tests)".
std::string MistakeTitle(const Results& results, const ScoreSheet& sheet, const Cause& cause);

// "2 compiler warnings", or empty.
std::string CompilerWarningsIn(const Run& run);

// A run without a report gets one from its message. All text is safe to print.
sim::FailureStory StoryOf(const Run& run, const std::string& price = "");

// If so, the screen suggests no other cause. The line of a crash does not count, since it is often correct.
bool QuotesWrongLine(const std::vector<sim::StoryEvent>& story);

struct Screen {
  const Results& results;
  const ScoreSheet& sheet;                  // only of stages that have run completely
  const std::vector<Cause>& causes;         // from OrderedCauses(); not empty
  std::vector<sim::StoryEvent> story = {};  // of the first cause, if its events are known
  std::string progress = {};                // the rows above the story
  std::string place = {};                   // as in "2B, step 3 of 6 (committing)"
  std::string next = {};                    // the rows below the story, which say what to do
  bool colour = false;
};

// Tells the story of the first mistake, and only mentions the other mistakes.
std::string ScreenText(const Screen& screen);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_SCREEN_H_
