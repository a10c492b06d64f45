// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/apply.h"

#include "labgob/labgob.h"
#include "sim/machine.h"
#include "sim/origin.h"

namespace raft {

bool ApplyChannel::Send(ApplyMsg msg, const char* file, int line) {
  const sim::races::Uninstrumented unwatched;
  if (sim::internal::Logging()) senders_.push_back(sim::OriginHere());
  return Channel::Send(std::move(msg), file, line);
}

std::optional<ApplyMsg> ApplyChannel::Receive(const char* file, int line) {
  const sim::races::Uninstrumented unwatched;
  std::optional<ApplyMsg> msg = Channel::Receive(file, line);
  if (!msg.has_value()) return msg;
  sim::Output output{.kind = sim::Output::Kind::kEvent,
                     .method = msg->kind == ApplyMsg::Kind::kRead ? "read" : "apply",
                     .bytes = labgob::Encode(*msg)};
  if (!senders_.empty()) {
    output.origins.push_back(std::move(senders_.front()));
    senders_.pop_front();
  }
  sim::Machine::Current()->Emit(std::move(output));
  return msg;
}

}  // namespace raft
