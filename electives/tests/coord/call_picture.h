// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the calls of lab 5's clients in the recording of a run, and adds their watches and events.

#ifndef RAFTLAB_TESTS_COORD_CALL_PICTURE_H_
#define RAFTLAB_TESTS_COORD_CALL_PICTURE_H_

#include <cstdint>
#include <vector>

#include "report/viewer/recording.h"
#include "tests/coord/tree_history.h"

namespace tests {

struct DrawnCall {
  const TreeCall* call = nullptr;
  int machine = 0;
  int life = 1;       // of the machine, from 1 on; each life has its own session
  int64_t began = 0;  // lines of the recording
  int64_t returned = 0;
};

// The calls that have returned. Those after the end of a full recording are left out.
std::vector<DrawnCall> FindDrawnCalls(const std::vector<TreeCall>& calls,
                                      const viewer::Recording& recording);
// The lines at which the machine loses its power.
std::vector<int64_t> PowerCuts(const viewer::Recording& recording, int machine);

void RecordWatches(const std::vector<DrawnCall>& calls, viewer::Recording& recording);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_CALL_PICTURE_H_
