// Part of Raftlab, under the MIT License (see LICENSE).

#include "batch/batcher.h"

#include <utility>

#include "absl/time/time.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace batch {
namespace {

// A longer window makes larger batches, and delays each command more.
constexpr absl::Duration kWindow = absl::Milliseconds(10);

}  // namespace

Batcher::Batcher(raft::Raft* raft, raft::ApplyChannel* apply_channel, Execute execute)
    : raft_(raft), execute_(std::move(execute)) {
  sim::Go("execute", [this, apply_channel] { ExecuteBatches(apply_channel); });
}

void Batcher::Submit(const std::string& command) {
  const sim::MutexLock batch_lock(&mu_);
  open_batch_.push_back(command);
  if (open_batch_.size() == 1) sim::Go("propose", [this] { ProposeAfterWindow(); });
}

void Batcher::ProposeAfterWindow() {
  sim::SleepFor(kWindow);
  const sim::MutexLock batch_lock(&mu_);
  raft_->Start(labgob::Encode(std::exchange(open_batch_, {})));
}

void Batcher::ExecuteBatches(raft::ApplyChannel* apply_channel) {
  while (const auto entry = apply_channel->Receive()) {
    if (entry->kind != raft::ApplyMsg::Kind::kCommand) continue;
    const auto commands = labgob::Decode<std::vector<std::string>>(entry->data);
    for (const std::string& command : commands.value()) execute_(command);
  }
}

}  // namespace batch
