// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rows of an event (event_words.h) that tell what it has written, or what a restart has lost.

#ifndef RAFTLAB_REPORT_STORY_WRITE_WORDS_H_
#define RAFTLAB_REPORT_STORY_WRITE_WORDS_H_

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "report/story/event_choice.h"
#include "report/story/value_words.h"
#include "report/text/section.h"

namespace sim::variables {

// What all events of one report share.
struct Narration {
  const Stream& stream;
  const Incident& incident;
  const Aliases aliases;
  std::set<std::pair<NodeId, std::string_view>> marked_fields = {};
  bool is_about_saves = false;
};

// One row for each text. The last one gets the place.
void AddRows(const std::vector<std::string>& texts, const Site& site, std::vector<StoryRow>* rows);

// Compares each field with its value before the crash.
std::vector<StoryRow> RowsOfRestart(const Narration& story, const ChosenEvent& restart);

// The rows of each function that is worth telling, with the number of the write whose line they name.
std::vector<std::pair<size_t, std::vector<StoryRow>>> RowsOfWrites(const Narration& story,
                                                                   const ChosenEvent& chosen,
                                                                   bool is_main);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_WRITE_WORDS_H_
