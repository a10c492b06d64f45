// Part of Raftlab, under the MIT License (see LICENSE).
//
// The list of events beside a picture. The picture chooses no events for a failure: it finds the lines of
// those that report/story/event_choice.h has chosen, and gives each line a sentence.

#ifndef RAFTLAB_REPORT_VIEWER_STORY_H_
#define RAFTLAB_REPORT_VIEWER_STORY_H_

#include <cstdint>
#include <string>
#include <vector>

namespace viewer {

class Recording;

// Identifies an event in each repeat of its run.
struct EventKey {
  int machine = 0;
  uint64_t message = 0;  // the call whose request, reply or loss has triggered it; 0: none
  // Of its outputs or its boot, on the machine's clock. The one that matters most comes first.
  std::vector<int64_t> times_ns = {};
};

struct Story {
  std::vector<EventKey> events = {};
  std::vector<int64_t> marks = {};  // the lines that contradict each other
  int64_t also = -1;                // a further line to list
};

struct ToldLine {
  int64_t line = 0;
  int64_t at_ns = 0;
  bool is_mark = false;
  std::string sentence;
};

// Adds the last rows to the recording, and returns the list. It also has the ends of the accused
// operations. If the run has passed, or its failure is about no event, the list is a summary: the
// elections, the power cuts and the test's own actions.
std::vector<ToldLine> AddStory(const Story& story, Recording* recording);

// The lines between two moments: at first what the test does, then losses, then all others.
std::vector<ToldLine> LinesBetween(const Recording& recording, int64_t from_ns, int64_t until_ns);

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_STORY_H_
