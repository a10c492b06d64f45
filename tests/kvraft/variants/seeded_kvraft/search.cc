// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/search.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "kvraft/design_choices.h"
#include "kvraft/timeouts.h"
#include "sim/sim.h"

namespace kvraft {
namespace {

absl::Duration Pause() { return absl::Milliseconds(kPauses.Between("millis", 10, 100)); }

Answer Send(labrpc::ClientEnd server, const Request& request) {
  if (kMessages.Flag("asks first") && !server.Call<bool>("KvServer.Leads", true).value_or(false))
    return {};
  const char* const given = request.verb == Verb::kGet ? "KvServer.Get" : "KvServer.PutAppend";
  return server.Call<Answer>(kMessages.Flag("one method") ? "KvServer.Do" : given, request)
      .value_or(Answer{});
}

}  // namespace

Search::Search(std::vector<labrpc::ClientEnd> servers, Request request)
    : servers_(std::move(servers)),
      request_(std::move(request)),
      patience_(TimeoutOf(Side::kClerk)),
      outcomes_(std::make_shared<sim::Channel<Outcome>>(std::numeric_limits<int>::max())) {}

Outcome Search::AskInTurn(size_t first) {
  // A clerk that forgets the leader would pause in each operation.
  const bool pauses_often = kPauses.Flag("after each call") && kFinding.Flag("remembers");
  for (size_t tries = 0;; ++tries) {
    const size_t server = (first + tries) % servers_.size();
    Call(server);
    const absl::Time deadline = sim::Now() + patience_;
    while (const std::optional<Outcome> outcome = AwaitUntil(deadline)) {
      if (outcome->answer.done) return *outcome;
      if (outcome->server == server) break;
    }
    if (pauses_often || (tries + 1) % servers_.size() == 0) sim::SleepFor(Pause());
  }
}

Outcome Search::AskAllAtOnce() {
  std::vector<absl::Time> next_call(servers_.size(), sim::Now());
  while (true) {
    for (size_t server = 0; server < servers_.size(); ++server) {
      if (next_call[server] > sim::Now()) continue;
      Call(server);
      next_call[server] = sim::Now() + patience_;
    }
    const std::optional<Outcome> outcome = AwaitUntil(std::ranges::min(next_call));
    if (!outcome.has_value()) continue;
    if (outcome->answer.done) return *outcome;
    next_call[outcome->server] = sim::Now() + Pause();
  }
}

void Search::Call(size_t server) {
  sim::Go("call", [server, end = servers_[server], request = request_, outcomes = outcomes_] {
    outcomes->Send({.server = server, .answer = Send(end, request)});
  });
}

std::optional<Outcome> Search::AwaitUntil(absl::Time deadline) {
  if (deadline == absl::InfiniteFuture()) return outcomes_->Receive();
  return outcomes_->ReceiveFor(deadline - sim::Now());
}

}  // namespace kvraft
