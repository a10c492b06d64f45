// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/program_calls.h"

#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"

namespace kvraft::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image) {
  absl::StatusOr<ProgramConfig> config = labgob::Decode<ProgramConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  return *std::move(config);
}

void ServeOperate(std::function<OperateReply(const OperateArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<OperateArgs>("Operate", std::move(handler));
  labrpc::Serve(judge);
}

}  // namespace kvraft::program_internal
