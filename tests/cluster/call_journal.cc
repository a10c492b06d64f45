// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/call_journal.h"

#include <algorithm>

namespace tests {
namespace {

// A usual run needs a tenth of this.
constexpr size_t kMostBytes = size_t{48} << 20;
constexpr size_t kMostCopies = 1000;

size_t BytesOf(const labrpc::Call& call) {
  return sizeof(CallJournal::Entry) + call.method.size() + call.args.size() + call.reply.size();
}

}  // namespace

void CallJournal::Observe(const labrpc::Call& call) {
  using enum labrpc::Call::State;
  if (call.duplicate && call.state == kHandling && world_.options().verbose) {
    if (copies_.size() == kMostCopies) copies_.pop_front();
    copies_.push_back({.call = call, .arrived_at = world_.now()});
  }
  if (!is_kept_ || call.duplicate) return;
  if (call.state == kRequestSent) {
    entries_.push_back({.call = call, .request_output = world_.traced_outputs().current()});
    for (bytes_ += BytesOf(call); bytes_ > kMostBytes; entries_.pop_front()) {
      bytes_ -= BytesOf(entries_.front().call);
      dropped_ = entries_.front().call.sent_at;
    }
    return;
  }
  const auto entry =
      std::ranges::lower_bound(entries_, call.id, {}, [](const Entry& old) { return old.call.id; });
  if (entry == entries_.end() || entry->call.id != call.id) return;
  if (call.state == kHandling) entry->arrived_at = world_.now();
  if (call.state == kReplied) entry->heard_at = world_.now();
  if (call.state != kReplySent) return;
  bytes_ += call.reply.size();
  entry->call.reply = call.reply;
  entry->answered_at = world_.now();
  entry->reply_output = world_.traced_outputs().current();
}

CallJournal::Entries CallJournal::Find(sim::Nanos since,
                                       const std::function<bool(const Entry&)>& matches) const {
  Entries found;
  for (const Entry& entry : entries_) {
    if (entry.call.sent_at >= since && matches(entry)) found.push_back(&entry);
  }
  return found;
}

}  // namespace tests
