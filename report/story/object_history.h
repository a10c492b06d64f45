// Part of Raftlab, under the MIT License (see LICENSE).
//
// The history of one key, slot or configuration (sim::StateObject), across machines and restarts.

#ifndef RAFTLAB_REPORT_STORY_OBJECT_HISTORY_H_
#define RAFTLAB_REPORT_STORY_OBJECT_HISTORY_H_

#include <vector>

#include "report/story/event_choice.h"
#include "sim/failure.h"

namespace sim::variables {

// Marks the object's changes in the last `most` distinct events up to `until`, the latest first. Marks
// nothing if no field has the object.
std::vector<SelectedEvent> HistoryOf(const StateObject& object, const Stream& stream, Nanos until,
                                     size_t most);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_OBJECT_HISTORY_H_
