// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a server took from other servers before it gave a client a wrong answer. This needs no knowledge
// of the protocol: a server has changed when it has saved or shown something new.

#ifndef RAFTLAB_REPORT_VIEWER_LAST_INPUTS_H_
#define RAFTLAB_REPORT_VIEWER_LAST_INPUTS_H_

#include <cstdint>
#include <set>

#include "report/viewer/recording.h"

namespace viewer {

// Lines of the server that has answered the last accused operation, before that answer: its last few
// different messages, and its last changes, each with the message that came before it. Earlier accused
// operations get one such change. Empty for the labs, whose stories follow the protocol.
std::set<int64_t> LinesBeforeAnswer(const Recording& recording);

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_LAST_INPUTS_H_
