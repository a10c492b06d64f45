// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/program_calls.h"

#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"

namespace coord::program_internal {

ProgramConfig ConfigOf(const sim::BootImage& image) {
  absl::StatusOr<ProgramConfig> config = labgob::Decode<ProgramConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  return *std::move(config);
}

std::string TextOf(const Event& event) {
  return labgob::Describe(labgob::Encode(event)).value_or("");
}

void ServeOperate(std::function<OperateReply(const OperateArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<OperateArgs>("Operate", std::move(handler));
  labrpc::Serve(judge);
}

void ServeClose(std::function<CloseReply(const CloseArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<CloseArgs>("Close", std::move(handler));
  labrpc::Serve(judge);
}

void ServeUseLock(std::function<LockReply(const LockArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<LockArgs>("UseLock", std::move(handler));
  labrpc::Serve(judge);
}

void ServeAwaitEvent(std::function<AwaitReply(const AwaitArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<AwaitArgs>("AwaitEvent", std::move(handler));
  labrpc::Serve(judge);
}

}  // namespace coord::program_internal
