// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/diagnosis/transcript.h"

#include <algorithm>

namespace tests::paxos_diagnosis {

void Transcript::Moved(const labrpc::Call& call, Nanos now) {
  using State = labrpc::Call::State;
  constexpr size_t kMostBytes = 4 << 20;
  leaving_ = call.state == State::kRequestSent || call.state == State::kReplySent ? call.id : 0;
  auto found = calls_.find(call.id);
  if (found == calls_.end()) {
    found = calls_
                .emplace(call.id, SeenCall{.from = call.from,
                                           .to = call.to,
                                           .from_life = call.from_incarnation,
                                           .to_life = call.to_incarnation,
                                           .method = call.method,
                                           .args = call.args,
                                           .sent = call.sent_at})
                .first;
    bytes_ += call.args.size();
  }
  SeenCall& seen = found->second;
  if (call.state == State::kHandling) {
    seen.arrived = now;
    seen.to_life = call.to_incarnation;
  } else if (call.state != State::kRequestSent && !seen.answered.has_value()) {
    seen.arrived = seen.arrived.value_or(now);
    seen.answered = now;
    seen.reply = call.reply;
    bytes_ += call.reply.size();
  }
  if (call.state == State::kReplied) seen.returned = now;
  while (calls_.size() > most_calls_ || (bytes_ > kMostBytes && calls_.size() > 1)) {
    const SeenCall& oldest = calls_.begin()->second;
    bytes_ -= oldest.args.size() + oldest.reply.size();
    dropped_ = std::max(dropped_, oldest.sent);
    calls_.erase(calls_.begin());
  }
}

const SeenCall* Transcript::leaving() const {
  const auto found = calls_.find(leaving_);
  return found == calls_.end() ? nullptr : &found->second;
}

}  // namespace tests::paxos_diagnosis
