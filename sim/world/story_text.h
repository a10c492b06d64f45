// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lays out the events of a failure's story (event_words.h), with quotes from the student's files. The
// parent of the recorded run does this, because the run itself must not read real files.

#ifndef RAFTLAB_SIM_WORLD_STORY_TEXT_H_
#define RAFTLAB_SIM_WORLD_STORY_TEXT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "sim/report_section.h"

namespace sim {

// The columns that the terminal leaves for the text of each kind of row.
struct StoryWidths {
  StoryWidths();

  size_t heading;
  size_t row;
};

// Replaces the evidence's events by two sections, in the order of time: the story, which has as many of
// the marked events as a screen has room for, and the further events. `backtrace` and `places` are
// those of the run's result.
void LayOutEvents(const std::vector<std::string>& backtrace, const std::vector<std::string>& places,
                  VariableEvidence* evidence);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_STORY_TEXT_H_
