// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages that have led to an event. This needs no recorded writes, and no knowledge of the protocol.

#ifndef RAFTLAB_REPORT_STORY_MESSAGE_HISTORY_H_
#define RAFTLAB_REPORT_STORY_MESSAGE_HISTORY_H_

#include <vector>

#include "report/story/incident.h"

namespace sim::variables {

// Marks the output that has triggered the event, and the one that has triggered its sender.
std::vector<SelectedEvent> SendersOf(const Event& event, const Stream& stream);

// Marks the last calls of a client's operation that have reached a server in vain, each at both ends.
// `last_try` sends the operation's last request.
std::vector<SelectedEvent> LostRepliesBefore(const Event& last_try, const Stream& stream);

// Marks the last two events before the answer in which its server has saved or reported something new. The
// second one shows what the last one has replaced.
std::vector<SelectedEvent> ChangesBefore(const SelectedEvent& answer, const Stream& stream);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_MESSAGE_HISTORY_H_
