// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/program_calls.h"

#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"

namespace shardkv::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image) {
  absl::StatusOr<ProgramConfig> config = labgob::Decode<ProgramConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  return *std::move(config);
}

void ServeControl(std::function<ControlReply(const ControlArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<ControlArgs>("Control", std::move(handler));
  labrpc::Serve(judge);
}

void ServeOperate(std::function<kvraft::OperateReply(const kvraft::OperateArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<kvraft::OperateArgs>("Operate", std::move(handler));
  labrpc::Serve(judge);
}

void ServeTransact(std::function<Outcome(const TransactionArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<TransactionArgs>("Transact", std::move(handler));
  labrpc::Serve(judge);
}

}  // namespace shardkv::program_internal
