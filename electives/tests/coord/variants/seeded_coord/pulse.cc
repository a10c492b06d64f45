// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/pulse.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "coord/design_choices.h"
#include "sim/sim.h"

namespace coord {

Pulse::Pulse(Link* link, absl::Duration timeout)
    : link_(link),
      timeout_(timeout),
      session_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {
  if (kBeginning.Flag("at once")) Begin();
}

void Pulse::Begin() {
  if (has_begun_.exchange(true)) return;
  sim::Go("pulse", [this] {
    // A sign of life also finds out that the server is cut off. A watch cannot wait long for that.
    const absl::Duration pause =
        std::min(timeout_ / kSignsOfLife.Between("in a timeout", 3, 10), absl::Seconds(1));
    while (!has_ended_ && !is_stopped_) {
      const absl::Time due = proven() + pause;
      if (sim::Now() < due && kSignsOfLife.Flag("writes count")) {
        sim::SleepUntil(due);
        continue;
      }
      const absl::Time next = sim::Now() + pause;
      Beat();
      if (sim::Now() < next) sim::SleepUntil(next);
    }
  });
}

void Pulse::Beat() {
  const bool is_logged =
      needs_proof_ || proven() == absl::InfinitePast() || kSignsOfLife.Flag("through the log");
  Command command = CommandOf(is_logged ? Command::Kind::kBeat : Command::Kind::kGossip);
  command.number = ++beats_;
  const absl::Time sent = sim::Now();
  const Reply reply = link_->Ask({.command = command, .watches = std::vector<Watch>()},
                                 std::min(timeout_ / 10, absl::Milliseconds(300)),
                                 [&] { return !is_stopped_ && sim::Now() < sent + timeout_; });
  if (reply.done) Note(command, sent, reply);
}

void Pulse::Note(const Command& command, absl::Time sent, const Reply& reply) {
  if (reply.has_ended) has_ended_ = true;
  if (command.kind != Command::Kind::kBeat && command.kind != Command::Kind::kWrite) return;
  sim::MutexLock lock(&mu_);
  if (!IsCertainWith(proven_)) certain_since_ = sim::Now();
  proven_ = std::max(proven_, sent);
}

Command Pulse::CommandOf(Command::Kind kind) const {
  return {.kind = kind, .session = session_, .timeout_millis = absl::ToInt64Milliseconds(timeout_)};
}

absl::Time Pulse::certain_since() const {
  sim::MutexLock lock(&mu_);
  return certain_since_;
}

absl::Time Pulse::proven() const {
  sim::MutexLock lock(&mu_);
  return proven_;
}

bool Pulse::IsCertainWith(absl::Time proven) const {
  const absl::Duration lease = timeout_ * kDoubt.Between("percent", 75, 100) / 100;
  return !has_ended_ && !is_stopped_ && sim::Now() < proven + lease;
}

}  // namespace coord
