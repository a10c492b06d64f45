// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/leadership.h"

#include <algorithm>
#include <utility>

#include "coord/design_choices.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace coord {
namespace {

// Together with the pause between two looks, this stays below twice the timeout plus 5 s.
absl::Duration AllowedSilence(absl::Duration timeout) {
  return timeout + (timeout + absl::Seconds(4)) * kEnd.Between("percent", 0, 100) / 100;
}

}  // namespace

Leadership::Leadership(raft::Raft* raft, Replica* replica) : raft_(raft), replica_(replica) {
  if (raft_ != nullptr) sim::Go("clock", [this] { WatchTheClock(); });
}

Standing Leadership::standing() const {
  if (raft_ == nullptr) return {};
  const raft::Raft::State state = raft_->GetState();
  return {.leads = state.is_leader, .term = state.term};
}

bool Leadership::IsStarted(const Command& command, int64_t term) {
  sim::MutexLock lock(&mu_);
  std::pair<int64_t, int64_t>& newest = started_[{command.session, command.kind}];
  if (std::pair(term, command.number) <= newest) return true;
  newest = {term, command.number};
  return false;
}

Standing Leadership::Propose(const Batch& proposed) {
  const Standing now = standing();
  if (!now.leads) return now;
  Batch batch;
  for (const Command& command : proposed.commands) {
    if (!IsStarted(command, now.term)) batch.commands.push_back(command);
  }
  if (batch.commands.empty() && !proposed.commands.empty()) return now;
  const absl::Duration pause = absl::Milliseconds(kBatches.OneOf("pause", {0, 0, 2, 20}));
  if (pause == absl::ZeroDuration() || batch.commands.empty()) {
    raft_->Start(labgob::Encode(batch));
    return now;
  }
  sim::MutexLock lock(&mu_);
  if (collected_.commands.empty()) {
    sim::Go("batch", [this, pause] {
      sim::SleepFor(pause);
      Flush();
    });
  }
  for (const Command& command : batch.commands) collected_.commands.push_back(command);
  return now;
}

void Leadership::Flush() {
  sim::MutexLock lock(&mu_);
  raft_->Start(labgob::Encode(std::exchange(collected_, {})));
}

Standing Leadership::Hear(const Command& command) {
  Standing now = standing();
  now.has_ended = replica_->HasEnded(command.session);
  sim::MutexLock lock(&mu_);
  news_[command.session].at = sim::Now();
  return now;
}

void Leadership::WatchTheClock() {
  const absl::Duration pause = absl::Milliseconds(kEnd.Between("look", 50, 300));
  const absl::Duration quiet = absl::Milliseconds(kEmptyCommands.OneOf("delay", {0, 1000}));
  int64_t led_term = 0;
  absl::Time leads_since;
  while (true) {
    sim::SleepFor(pause);
    const Standing now = standing();
    if (!now.leads) continue;
    if (std::exchange(led_term, now.term) != now.term) leads_since = sim::Now();
    const Batch expired = Expired(leads_since);
    // Old entries may have sessions that this copy does not know yet.
    const bool needs_entry = replica_->term() < now.term && sim::Now() >= leads_since + quiet;
    if (needs_entry || !expired.commands.empty()) Propose(expired);
  }
}

Batch Leadership::Expired(absl::Time leads_since) {
  const std::map<int64_t, Session> living = replica_->Living();
  sim::MutexLock lock(&mu_);
  Batch batch;
  for (const auto& [id, session] : living) {
    News& news = news_[id];
    if (news.last_index != session.last_index) news = {session.last_index, sim::Now()};
    const absl::Duration silence = sim::Now() - std::max(news.at, leads_since);
    if (silence < AllowedSilence(absl::Milliseconds(session.timeout_millis))) continue;
    batch.commands.push_back(
        {.kind = Command::Kind::kExpire, .session = id, .number = session.last_index});
  }
  return batch;
}

}  // namespace coord
