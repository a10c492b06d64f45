// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/equal_timeouts.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/choices.h"

namespace sim {
namespace {

constexpr size_t kTimeoutsInARow = 3;
constexpr Nanos kSameMoment = 500'000;  // a broadcast resets the timers up to this far apart
// A shorter time is the tick of a polling timer. Such ticks coincide, whatever the servers have drawn.
constexpr Nanos kShortestTimeout = 100'000'000;
constexpr Nanos kRecently = 3'000'000'000;

}  // namespace

void EqualTimeouts::AfterStep(NodeId node, const StepResult& step) {
  const Nanos at = std::exchange(timeout_at_, kNever);
  if (at == kNever) return;
  const auto sent = std::ranges::find(step.outputs, Output::Kind::kSend, &Output::kind);
  if (sent == step.outputs.end() || sent->to == kJudge) return;
  const uint64_t message = HashBytes(sent->bytes);
  Timeouts& timeouts = last_[node];
  // Heartbeats and retries repeat their message, and may well have equal periods.
  if (!timeouts.empty() && timeouts.back().message == message) timeouts.clear();
  timeouts.push_back({at, message});
  if (timeouts.size() > kTimeoutsInARow) timeouts.pop_front();
}

bool EqualTimeouts::AreEqual(const Timeouts& one, const Timeouts& other) {
  return std::ranges::equal(one, other, [](const Timeout& a, const Timeout& b) {
    return std::abs(a.at - b.at) <= kSameMoment;
  });
}

std::optional<std::string> EqualTimeouts::Describe(Nanos now) const {
  for (const auto& [node, timeouts] : last_) {
    if (timeouts.size() < kTimeoutsInARow || now - timeouts.back().at > kRecently) continue;
    if (timeouts.back().at - timeouts[kTimeoutsInARow - 2].at < kShortestTimeout) continue;
    std::vector<std::string> names;
    for (const auto& [other, others] : last_) {
      if (AreEqual(timeouts, others)) names.push_back(absl::StrCat("n", other));
    }
    if (names.size() < 2) continue;
    return absl::StrFormat(
        "These servers had equal timeouts: %s. Their timers expired together %d times in a row, "
        "last at %.3f s. Draw each timeout with sim::Random, or with a generator that is seeded "
        "from std::random_device, and wake up at that time.",
        absl::StrJoin(names, ", "), kTimeoutsInARow, static_cast<double>(timeouts.back().at) / 1e9);
  }
  return std::nullopt;
}

}  // namespace sim
