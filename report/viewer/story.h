// Part of Raftlab, under the MIT License (see LICENSE).
//
// The story of a run: the events that led to its failure, and nothing else. It goes back from the
// events that contradict each other, each time to the message that made a machine act. Nearly
// everything happened before a failure, since heartbeats connect all machines. So only messages that
// changed something count.

#ifndef RAFTLAB_REPORT_VIEWER_STORY_H_
#define RAFTLAB_REPORT_VIEWER_STORY_H_

#include <cstdint>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "report/viewer/recording.h"

namespace viewer {

using Told = std::tuple<int64_t, std::string>;  // a line, and a sentence about it

struct Story {
  std::set<int64_t> lines;  // all lines of the story, also the other ends of its messages
  std::vector<Told> told;
  std::set<int64_t> before_answer = {};  // the lines of LinesBeforeAnswer (last_inputs.h)
};

// `marks` are the lines that contradict each other. Of a run that passed, the story tells the
// elections, the power cuts and the test's own actions. `also` is a line that the story must have.
Story FindStory(const Recording& recording, const std::vector<int64_t>& marks,
                int64_t also = Recording::kNoLine);
// Adds the last rows to the recording: what matters, the story and the marks.
void AddStory(const Story& story, const std::vector<int64_t>& marks, Recording* recording);

// The events between two moments: at first what the test does, then losses, then all others.
std::vector<Told> EventsBetween(const Recording& recording, int64_t from_ns, int64_t until_ns);

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_STORY_H_
