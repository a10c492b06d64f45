// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/program_calls.h"

#include <utility>
#include <vector>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"
#include "sim/fiber.h"

namespace storage::program_internal {

FolderImage FolderOf(const sim::BootImage& image) {
  absl::StatusOr<FolderImage> files = labgob::Decode<FolderImage>(image.state);
  SIM_CHECK(files.ok(), "the boot image has no folder");
  return *std::move(files);
}

// For the log, an operation is no wait. So the fiber may keep its mutexes meanwhile.
Receipt AskJudge(const Operation& operation) {
  const sim::races::Uninstrumented unwatched;  // the race detector reads the list of locks
  sim::Fiber* const self = sim::CurrentFiber();
  std::vector<sim::HeldLock> held = std::exchange(self->held, {});
  const auto receipt = labrpc::ClientEnd(sim::kJudge).Call<Receipt>(kOperate, operation);
  self->held = std::move(held);
  return receipt.value_or(Receipt());
}

void ServeCallLog(std::function<LogAnswer(const LogCall&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<LogCall>("CallLog", std::move(handler));
  labrpc::Serve(judge);
}

void ServeStartRaft(std::function<bool(const StartRaftArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<StartRaftArgs>("StartRaft", std::move(handler));
  labrpc::Serve(judge);
}

}  // namespace storage::program_internal
