// Part of Raftlab, under the MIT License (see LICENSE).
//
// Calls from a worker to the coordinator that travel through the shared files instead of the network.

#ifndef RAFTLAB_MAPREDUCE_MAIL_H_
#define RAFTLAB_MAPREDUCE_MAIL_H_

#include <functional>

#include "absl/time/time.h"
#include "mapreduce/files.h"
#include "mapreduce/messages.h"

namespace mapreduce {

// Posts the note, and looks for its answer after each `pause`.
Order AskByMail(Files* files, absl::Duration pause, const Note& note);

// Looks for new notes after each `pause`, and answers each on a fiber of its own. Never returns.
void AnswerMail(Files* files, absl::Duration pause,
                const std::function<Order(const Note&)>& answer);

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_MAIL_H_
