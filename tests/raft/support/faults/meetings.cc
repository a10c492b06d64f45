// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/meetings.h"

#include <cstddef>

namespace tests {

void Meetings::Play(const Round& round) {
  const size_t other_notes = cluster_.world().notes().size();
  if (paused_rounds_ > 0) {
    --paused_rounds_;
    cluster_.Pause(round.server);
    round.first();
    round.second();
    cluster_.Resume(round.server);
  } else {
    PlayAtWindow(round);
  }
  SleepMillis(20);
  round.check();
  cluster_.world().notes().resize(other_notes);
}

void Meetings::Skip() {
  if (paused_rounds_ > 0) {
    --paused_rounds_;
  } else {
    stops_.emplace();
  }
}

void Meetings::PlayAtWindow(const Round& round) {
  constexpr size_t kMostStops = 4;
  const sim::NodeId node = cluster_.NodeOf(round.server);
  std::vector<Deviation> stop;
  if (stops_.has_value() && !stops_->empty()) {
    stop.push_back({.node = node, .point = stops_->back().point});
    stops_->pop_back();
  }
  const Deviator deviator(cluster_.world(), {&cluster_.network(), node, 1}, stop, {},
                          /*sees_windows=*/true);
  round.first();
  SleepMillis(1);
  if (!stops_.has_value()) {
    stops_.emplace();
    for (const Deviation& it : deviator.possible()) {
      const bool is_new_unlock = it.point.starts_with("unlock@") && it.count == 1;
      if (is_new_unlock && stops_->size() < kMostStops) stops_->push_back(it);
    }
  }
  round.second();
}

}  // namespace tests
