// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/diagnosis/traffic.h"

namespace tests {
namespace {

constexpr size_t kMostKeptBytes = size_t{32} << 20;
constexpr sim::Nanos kPauseOfNoLeader = 1'000'000'000;

}  // namespace

bool Traffic::is_complete() const { return bytes_ <= kMostKeptBytes; }

void Traffic::Observe(const labrpc::Call& call, sim::Nanos now) {
  using State = labrpc::Call::State;
  if (call.duplicate || !is_complete()) return;
  if (call.method.starts_with("Raft.")) {
    if (call.state != State::kRequestSent || call.method != "Raft.AppendEntries") return;
    const auto [last, is_first] = last_append_.try_emplace(call.from, now);
    if (is_first || now - last->second > kPauseOfNoLeader) leaders.push_back({call.from, now});
    last->second = now;
    return;
  }
  Exchange& exchange = exchanges[call.id];
  switch (call.state) {
    case State::kRequestSent:
      exchange = {
          .from = call.from, .to = call.to, .method = call.method, .args = call.args, .sent = now};
      bytes_ += sizeof exchange + call.method.size() + call.args.size();
      break;
    case State::kHandling:
      exchange.arrived = now;
      break;
    case State::kReplySent:
      exchange.reply = call.reply;
      exchange.answered = now;
      bytes_ += call.reply.size();
      break;
    case State::kReplied:
      exchange.received = now;
      break;
  }
}

void Traffic::NoteApplied(sim::NodeId server, const std::string& bytes, sim::Nanos now) {
  bytes_ += sizeof(ServerMoment) + bytes.size();
  if (is_complete()) applied.push_back({server, now, bytes});
}

}  // namespace tests
