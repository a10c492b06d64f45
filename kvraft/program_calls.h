// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of the program (program.h) that encodes and decodes the judge's messages. It is slow to
// compile, so it is kept out of program.cc, which each edit of a solution's header compiles again.

#ifndef RAFTLAB_KVRAFT_PROGRAM_CALLS_H_
#define RAFTLAB_KVRAFT_PROGRAM_CALLS_H_

#include <functional>

#include "kvraft/program.h"
#include "sim/border.h"

namespace kvraft::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image);

// From now on, the judge's call of that name arrives at the handler.
void ServeOperate(std::function<OperateReply(const OperateArgs&)> handler);

}  // namespace kvraft::program_internal

#endif  // RAFTLAB_KVRAFT_PROGRAM_CALLS_H_
