// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of the program (program.h) that encodes and decodes the judge's messages. It is slow to
// compile, so it is kept out of program.cc, which each edit of a solution's header compiles again.

#ifndef RAFTLAB_COORD_PROGRAM_CALLS_H_
#define RAFTLAB_COORD_PROGRAM_CALLS_H_

#include <functional>
#include <string>

#include "coord/operation.h"
#include "coord/program.h"
#include "sim/border.h"

namespace coord::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image);

// For the log of a run.
std::string TextOf(const Event& event);

// From now on, the judge's calls of these names arrive at the handlers.
void ServeOperate(std::function<OperateReply(const OperateArgs&)> handler);
void ServeClose(std::function<CloseReply(const CloseArgs&)> handler);
void ServeUseLock(std::function<LockReply(const LockArgs&)> handler);
void ServeAwaitEvent(std::function<AwaitReply(const AwaitArgs&)> handler);

}  // namespace coord::program_internal

#endif  // RAFTLAB_COORD_PROGRAM_CALLS_H_
