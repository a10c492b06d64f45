// Part of Raftlab, under the MIT License (see LICENSE).
//
// Names the variables behind the records of races/shared_statics.h.

#ifndef RAFTLAB_REPORT_SHARED_VARIABLES_H_
#define RAFTLAB_REPORT_SHARED_VARIABLES_H_

#include <string>
#include <vector>

#include "report/run.h"

namespace sim {

// Makes the run, and returns a line for each of the first variables that its servers share and change:
// "raft::Raft::Draw()::generator, changed at raft/election.cc:36". Needs binutils' nm.
// REQUIRES: the servers are part of this program.
std::vector<std::string> FindSharedVariables(RunOptions options, const RunBody& body);

}  // namespace sim

#endif  // RAFTLAB_REPORT_SHARED_VARIABLES_H_
