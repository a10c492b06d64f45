// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/peers.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "coord/calls.h"
#include "coord/design_choices.h"
#include "sim/sim.h"

namespace coord {
namespace {

// A server that is slower than this may be unreachable. The next server is asked as well.
constexpr absl::Duration kSlow = absl::Milliseconds(100);

}  // namespace

Peers::Peers(std::vector<labrpc::ClientEnd> servers, size_t self, Leadership* leadership)
    : servers_(std::move(servers)), self_(self), leadership_(leadership) {}

template <class Result, class Args>
Result Peers::AskTheLeader(const char* method, const Args& args, bool Result::*accepted,
                           absl::Time deadline) {
  Calls<Result> calls;
  const size_t first = leader_;
  for (size_t i = 0; i < servers_.size(); ++i) {
    const size_t server = (first + i) % servers_.size();
    if (server != self_) calls.Begin(server, servers_[server], method, args);
    const bool is_last = i + 1 == servers_.size();
    if (i > 0 && !is_last && kPassingOn.Flag("asks all at once")) continue;
    while (auto result = calls.Next(is_last ? deadline : sim::Now() + kSlow)) {
      if (!result->reply.has_value() || !(*result->reply.*accepted)) continue;
      leader_ = result->server;
      return *std::move(result->reply);
    }
  }
  return {};
}

bool Peers::Propose(const Batch& batch, absl::Time deadline) {
  return leadership_->Propose(batch).leads ||
         AskTheLeader("Coord.Propose", batch, &Standing::leads, deadline).leads;
}

Reply Peers::Relay(Request request, absl::Time deadline) {
  request.is_relayed = true;
  return AskTheLeader("Coord.Ask", request, &Reply::done, deadline);
}

Reply Peers::Gossip(const Command& command, absl::Time deadline) {
  Calls<Standing> calls;
  std::vector<Standing> heard;
  for (size_t i = 0; i < servers_.size(); ++i) {
    if (i != self_) calls.Begin(i, servers_[i], "Coord.Hear", command);
  }
  if (self_ < servers_.size()) heard.push_back(leadership_->Hear(command));
  while (true) {
    const auto newest = std::ranges::max_element(
        heard, {}, [](const Standing& s) { return std::pair(s.term, s.leads); });
    if (2 * heard.size() > servers_.size() && newest->leads) {
      return {.done = true, .has_ended = newest->has_ended};
    }
    const auto result = calls.Next(deadline);
    if (!result.has_value()) return {};
    if (result->reply.has_value()) heard.push_back(*result->reply);
  }
}

void Peers::Observe(Replica* replica) {
  const absl::Duration pause =
      absl::Milliseconds(kObservers.Flag("open call") ? 1 : kObservers.Between("pause", 20, 200));
  size_t source = 0;
  while (true) {
    Calls<FeedReply> calls;
    calls.Begin(source, servers_[source], "Coord.Feed", FeedArgs{replica->index()});
    const auto result = calls.Next(sim::Now() + absl::Seconds(3));
    const FeedReply feed = result.has_value() ? result->reply.value_or(FeedReply{}) : FeedReply{};
    replica->Take(feed);
    // A server without news may be cut off.
    const bool has_news = !feed.ledger.empty() || !feed.batches.empty();
    if (!has_news || kObservers.Flag("takes turns")) source = (source + 1) % servers_.size();
    sim::SleepFor(pause);
  }
}

}  // namespace coord
