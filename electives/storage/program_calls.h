// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of the program (program.h) that encodes and decodes the judge's messages. It is slow to
// compile, so it is kept out of program.cc, which each edit of a solution's header compiles again.

#ifndef RAFTLAB_STORAGE_PROGRAM_CALLS_H_
#define RAFTLAB_STORAGE_PROGRAM_CALLS_H_

#include <functional>

#include "sim/border.h"
#include "storage/operation.h"
#include "storage/program.h"

namespace storage::program_internal {

FolderImage FolderOf(const sim::BootImage& image);

// Lets the judge decide the result of the operation (LogCall::asks).
Receipt AskJudge(const Operation& operation);

// From now on, the judge's calls of these names arrive at the handlers.
void ServeCallLog(std::function<LogAnswer(const LogCall&)> handler);
void ServeStartRaft(std::function<bool(const StartRaftArgs&)> handler);

}  // namespace storage::program_internal

#endif  // RAFTLAB_STORAGE_PROGRAM_CALLS_H_
