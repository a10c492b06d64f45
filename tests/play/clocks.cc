// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/clocks.h"

#include <algorithm>
#include <iterator>

#include "report/viewer/recording.h"

namespace tests::play {
namespace {

// The world learns of a machine's next timer only from a step. An input with this method causes such
// a step, and never reaches the machine.
constexpr char kClockStarts[] = "(the clock starts)";

}  // namespace

void Clocks::Start(const Nodes& nodes) {
  for (const NodeId node : nodes) {
    clocks_[node].lag = LagOf(node);
    clocks_[node].stands_since = sim::kNever;
    Remember(node, world_.now(), /*runs=*/true);
    world_.Deliver(node, {.method = kClockStarts});
  }
}

void Clocks::Stop(const Nodes& nodes) {
  for (const NodeId node : nodes) {
    clocks_[node].stands_since = world_.now();
    Remember(node, world_.now(), /*runs=*/false);
  }
}

void Clocks::Remember(NodeId node, sim::Nanos at, bool runs) {
  if (!world_.trace().verbose()) return;  // only a replay asks
  Clock& clock = clocks_[node];
  if (!clock.past.empty()) at = std::max(at, clock.past.back().at);  // a busy machine is ahead
  clock.past.push_back({.at = at, .shows = at - clock.lag, .runs = runs});
  if (viewer::Recording* recording = world_.recording())
    recording->Add("clock", node, at, at - clock.lag, runs);
}

sim::Nanos Clocks::TimeAt(NodeId node, sim::Nanos at) const {
  const auto clock = clocks_.find(node);
  if (clock == clocks_.end()) return at;
  const std::vector<Setting>& past = clock->second.past;
  const auto later = std::ranges::upper_bound(past, at, {}, &Setting::at);
  if (later == past.begin()) return at;
  const Setting& last = *std::prev(later);
  return last.shows + (last.runs ? at - last.at : 0);
}

sim::Nanos Clocks::LagOf(NodeId node) {
  const Clock& clock = clocks_[node];
  return clock.lag + std::max<sim::Nanos>(world_.now() - clock.stands_since, 0);
}

absl::Duration Clocks::UntilTimer(NodeId node) {
  const sim::Nanos own_time = world_.now() - LagOf(node);
  return absl::Nanoseconds(std::max<sim::Nanos>(clocks_[node].next_timer - own_time, 0));
}

void Clocks::Boot(const sim::BootImage& image) {
  clocks_[image.node].next_timer = 0;  // its program is ready to run
  inner_->Boot(image);
}

sim::StepResult Clocks::Step(NodeId node, sim::Nanos now, std::vector<sim::Input> inputs) {
  std::erase_if(inputs, [](const sim::Input& input) { return input.method == kClockStarts; });
  Clock& clock = clocks_[node];
  clock.lag = LagOf(node);
  const bool stands = clock.stands_since != sim::kNever;
  if (stands) {
    clock.stands_since =
        std::max(clock.stands_since, now);  // LagOf() must be right during the step
    Remember(node, now, /*runs=*/true);
  }
  sim::StepResult result = inner_->Step(node, now - clock.lag, std::move(inputs));
  clock.next_timer = result.next_timer;
  active_.insert(node);

  for (sim::Output& output : result.outputs) output.at += clock.lag;
  result.clock += clock.lag;
  result.next_timer = sim::DeadlineAfter(result.next_timer, absl::Nanoseconds(clock.lag));
  busy_until_ = std::max(busy_until_, result.clock);
  if (stands) {
    clock.stands_since = result.clock;  // work takes its time even on a standing clock
    Remember(node, result.clock, /*runs=*/false);
    const bool has_more_work = result.next_timer <= result.clock;
    if (!has_more_work) result.next_timer = sim::kNever;
  }
  return result;
}

}  // namespace tests::play
