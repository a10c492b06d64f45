// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/situations/request_watch.h"

#include <algorithm>

#include "tests/raft/wire.h"

namespace tests {
namespace {

void ReachRow(const sim::Situation* row, bool condition) {
  if (row != nullptr) row->ReachIf(condition);
}

}  // namespace

RequestWatch::RequestWatch(const Rows& rows, sim::NodeId first_server, int servers)
    : rows_(rows), first_(first_server), servers_(static_cast<size_t>(servers)) {}

void RequestWatch::Booted(sim::NodeId server, sim::Nanos now) {
  // A single server sends no AppendEntries.
  servers_[Index(server)] = {.reign = servers_.size() == 1 ? ++reigns_ : 0, .booted_at = now};
}

void RequestWatch::Returns(sim::NodeId client, sim::Nanos now) {
  constexpr sim::Nanos kLongTime = 20'000'000'000;
  const auto operation = operations_.extract(client);
  ReachRow(rows_.long_wait, operation && now - operation.mapped().began_at >= kLongTime);
}

void RequestWatch::Observe(const labrpc::Call& call, sim::Nanos now) {
  using enum labrpc::Call::State;
  if (!Has(call.to)) return;
  if (Has(call.from)) return ObserveRaft(call);
  if (call.duplicate) return ObserveCopy(call);
  const auto found = operations_.find(call.from);
  if (found == operations_.end() || call.sent_at < found->second.began_at) return;
  Operation& operation = found->second;
  switch (call.state) {
    case kRequestSent:
      last_begins_[call.from] = operation.began_at;
      if (clerks_.emplace(call.from, call.from_incarnation).second) first_calls_.push_back(now);
      ReachRow(rows_.unheard_answer, operation.has_open_answer);
      break;
    case kHandling:
      ObserveArrival(call, operation);
      break;
    case kReplySent:
      operation.has_open_answer = ReignOf(call.to) > 0;
      break;
    case kReplied:
      operation.has_open_answer = false;
      break;
  }
}

void RequestWatch::ObserveRaft(const labrpc::Call& call) {
  if (call.duplicate) return;
  int64_t& sender = servers_[Index(call.from)].reign;
  int64_t& receiver = servers_[Index(call.to)].reign;
  if (call.state == labrpc::Call::State::kRequestSent) {
    if (sender == 0 && call.method == kAppendEntries) sender = ++reigns_;
    if (call.method == kRequestVote) sender = 0;
  } else if (call.state == labrpc::Call::State::kHandling && receiver > 0 && sender > receiver) {
    for (const auto& [client, operation] : operations_) {
      ReachRow(rows_.replaced_entry, operation.reign == receiver);
    }
    receiver = 0;
  }
}

void RequestWatch::ObserveCopy(const labrpc::Call& call) {
  constexpr int64_t kManyClerks = 100;
  const auto last_begin = last_begins_.find(call.from);
  if (call.state != labrpc::Call::State::kHandling || last_begin == last_begins_.end()) return;
  ReachRow(rows_.late_copy, call.sent_at < last_begin->second);
  ReachRow(rows_.copy_after_restart, call.sent_at < BootOf(call.to));
  const auto later = std::ranges::upper_bound(first_calls_, call.sent_at);
  ReachRow(rows_.copy_after_many, first_calls_.end() - later >= kManyClerks);
}

void RequestWatch::ObserveArrival(const labrpc::Call& call, Operation& operation) {
  const int64_t reign = ReignOf(call.to);
  ReachRow(rows_.single_server, servers_.size() == 1);
  ReachRow(rows_.follower_asked, reign == 0);
  if (reign == 0) return;
  ReachRow(rows_.deposed_leader, IsDeposed(call.to));
  ReachRow(rows_.same_leader_again, operation.reign == reign);
  ReachRow(rows_.second_leader, operation.reign != reign && operation.reign > 0);
  operation.reign = reign;
}

}  // namespace tests
