// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/group_mail.h"

#include <algorithm>
#include <utility>

namespace tests {
namespace {

using labrpc::Call;

// Only this many different requests are kept, the latest ones.
constexpr size_t kMostRequests = 100;

}  // namespace

GroupMail::GroupMail(ShardCluster& cluster, Senders senders) : cluster_(cluster) {
  cluster_.network().Hold([this, senders](const Call& call) {
    if (!IsMail(call, senders)) return false;
    ++messages_;
    if (call.state == Call::State::kRequestSent) Remember(call);
    return filter_ && filter_(call);
  });
}

bool GroupMail::IsMail(const Call& call, Senders senders) const {
  const int from = cluster_.GroupOf(call.from);
  const int to = cluster_.GroupOf(call.to);
  if (to < 0) return false;
  if (senders == Senders::kAll) {
    return from != to || !(call.method.starts_with("Raft.") || call.method.starts_with("Paxos"));
  }
  if (from >= 0) return from != to;
  return senders == Senders::kGroupsAndClerks && cluster_.IsCallToFurtherGroup(call);
}

void GroupMail::HoldAfter(uint64_t passing) {
  Hold([this, last = messages_ + passing](const Call&) { return messages_ > last; });
}

void GroupMail::Lose() {
  for (const Call& call : held()) cluster_.network().Lose(call.id);
}

void GroupMail::Remember(const Call& call) {
  std::erase_if(requests_, [&](const Call& other) {
    return other.to == call.to && other.method == call.method && other.args == call.args;
  });
  requests_.push_back(call);
  if (requests_.size() > kMostRequests) requests_.erase(requests_.begin());
}

std::vector<Call> GroupMail::Some(std::vector<Call> calls, uint64_t percent) {
  sim::Choices& chance = cluster_.chance();
  std::erase_if(calls, [&](const Call&) { return !chance.Chance(percent, 100, "this-one"); });
  for (size_t i = calls.size(); i > 1; --i) {
    std::swap(calls[i - 1], calls[chance.Choose(i, "message-order")]);
  }
  return calls;
}

void GroupMail::Deliver(uint64_t percent) {
  for (const Call& call : Some(held(), percent)) cluster_.network().Release(call.id);
}

void GroupMail::DeliverCopies(uint64_t percent) {
  for (const Call& call : Some(requests_, percent)) cluster_.network().Repeat(call);
}

}  // namespace tests
