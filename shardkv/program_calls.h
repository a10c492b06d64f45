// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of the program (program.h) that encodes and decodes the judge's messages. It is slow to
// compile, so it is kept out of program.cc, which each edit of a solution's header compiles again.

#ifndef RAFTLAB_SHARDKV_PROGRAM_CALLS_H_
#define RAFTLAB_SHARDKV_PROGRAM_CALLS_H_

#include <functional>

#include "kvraft/program.h"
#include "shardkv/program.h"
#include "shardkv/transaction.h"
#include "sim/border.h"

namespace shardkv::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image);

// From now on, the judge's calls of these names arrive at the handlers.
void ServeControl(std::function<ControlReply(const ControlArgs&)> handler);
void ServeOperate(std::function<kvraft::OperateReply(const kvraft::OperateArgs&)> handler);
void ServeTransact(std::function<Outcome(const TransactionArgs&)> handler);

}  // namespace shardkv::program_internal

#endif  // RAFTLAB_SHARDKV_PROGRAM_CALLS_H_
