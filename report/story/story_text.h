// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lays out the events of a failure's story (event_words.h), with quotes from the student's files. The
// parent of the run does this, because the run itself must neither read real files nor start addr2line.

#ifndef RAFTLAB_REPORT_STORY_STORY_TEXT_H_
#define RAFTLAB_REPORT_STORY_STORY_TEXT_H_

#include <cstddef>

#include "report/run.h"
#include "report/text/section.h"

namespace sim {

// The columns that the terminal leaves for the text of each kind of row.
struct StoryWidths {
  StoryWidths();

  size_t heading;
  size_t row;
};

// The rows that the event will need, if each quote fits into one.
size_t CountStoryRows(const StoryEvent& event);

// Adds two sections to the result's evidence, each in the order of time: the story, and the further
// events. Only the events of the story remain in the evidence, with their real places.
// A server chooses the paths in its debug information, so `quotes` must be false if it is not trusted.
void LayOutEvents(bool quotes, RunResult* result);

}  // namespace sim

#endif  // RAFTLAB_REPORT_STORY_STORY_TEXT_H_
