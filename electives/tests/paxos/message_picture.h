// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adds the meaning of Paxos messages to the recording of a run (report/viewer/recording.h).

#ifndef RAFTLAB_TESTS_PAXOS_MESSAGE_PICTURE_H_
#define RAFTLAB_TESTS_PAXOS_MESSAGE_PICTURE_H_

#include "labrpc/network.h"
#include "report/viewer/recording.h"

namespace tests {

// A message between servers has left or arrived.
void RecordPaxos(viewer::Recording& recording, const labrpc::Call& call);

}  // namespace tests

#endif  // RAFTLAB_TESTS_PAXOS_MESSAGE_PICTURE_H_
