// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/pause_budget.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "tests/cluster/shown.h"

namespace tests {

bool PauseBudget::Spend(const labrpc::Call& call, sim::Nanos now) {
  const auto found = bursts_.find(call.from);
  if (found == bursts_.end() || call.duplicate) return true;
  Burst& burst = found->second;
  if (call.state == labrpc::Call::State::kReplied) {
    burst.last_message_at = now;
    burst.unanswered_since.erase(call.to);
  }
  if (call.state != labrpc::Call::State::kRequestSent) return true;
  const sim::Nanos pause = absl::ToInt64Nanoseconds(rule_.time(2));
  const auto other = burst.unanswered_since.find(call.to);
  const bool is_beside_another =
      other != burst.unanswered_since.end() && now - other->second < pause;
  if (is_beside_another || now - burst.last_message_at >= pause ||
      now - burst.began_at > absl::ToInt64Nanoseconds(rule_.time(1))) {
    burst = {.began_at = now, .calls = {}, .unanswered_since = {}};
  }
  burst.last_message_at = now;
  burst.unanswered_since[call.to] = now;
  return ++burst.calls[call.to] <= rule_.count();
}

void PauseBudget::Check(const labrpc::Call& call, sim::Nanos now) {
  if (Spend(call, now)) return;
  sim::Failure failure = sim::FailureOf(
      rule_,
      absl::StrFormat(
          "the clerk on n%d has called n%d more than %d times since %s, without a pause", call.from,
          call.to, rule_.count(), shown::Time(bursts_[call.from].began_at)),
      {.advice = "Make it sleep for at least 10 ms after each round through the servers."});
  failure.diagnosis = {.seen = {"Its last call was " + shown::Name(call.method) + "."}};
  sim::FailUnlessExcused(std::move(failure));
}

}  // namespace tests
