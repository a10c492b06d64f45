// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_clerk.h"

#include <algorithm>

#include "shardkv/bytes.h"
#include "shardkv/coordinator.h"

namespace shardkv {
namespace {

void PauseBeforeRetry() {
  sim::SleepFor(sim::Random::Duration(absl::Milliseconds(1), design::kLongestRetryPause));
}

}  // namespace

std::string ShardClerk::Get(const std::string& key) {
  return Unpack<Vote>(Plain({Step::Kind::kGet, key})).seen.at(0);
}

void ShardClerk::Put(const std::string& key, const std::string& value) {
  Plain({Step::Kind::kPut, key, value});
}

void ShardClerk::Append(const std::string& key, const std::string& value) {
  Plain({Step::Kind::kAppend, key, value});
}

Outcome ShardClerk::Transact(const std::vector<Step>& steps) {
  if (steps.empty()) return {};
  Plan plan = PlanOf(steps);
  while (true) {
    if (design::kReadsFirst) ReadWithoutLocks(plan);
    const Decision decision = Try(plan);
    if (decision.outcome) return *decision.outcome;
    if (decision.is_stalled) router_.Refresh();
    PauseBeforeRetry();
    for (auto& [shard, part] : plan) {
      ++part.attempt.tries;
      // A transaction that waits for a dead group must let the others pass.
      if (decision.is_stalled) part.born = absl::ToUnixMicros(sim::Now());
    }
  }
}

std::string ShardClerk::Plain(const Step& step) {
  for (Part part = PlanOf({step}).begin()->second;; ++part.attempt.tries) {
    const Result result = router_.Send(MakeCommand(Verb::kPlain, part.home, part));
    if (result.status == Status::kDone) return result.body;
    PauseBeforeRetry();
  }
}

Plan ShardClerk::PlanOf(const std::vector<Step>& steps) {
  const size_t shards = router_.config().shards.size();
  Plan plan;
  int64_t place = 0;
  for (const Step& step : steps) plan[ShardOf(step.key, shards)].steps[place++] = step;
  size_t home = plan.begin()->first;
  if (design::kHome == design::Home::kFirstKey) home = ShardOf(steps.front().key, shards);
  if (design::kHome == design::Home::kLastKey) home = ShardOf(steps.back().key, shards);
  ++serial_;
  for (auto& [shard, part] : plan) {
    part.attempt = {.client = id_, .serial = serial_};
    part.born = absl::ToUnixMicros(sim::Now());
    part.home = home;
  }
  return plan;
}

void ShardClerk::ReadWithoutLocks(Plan& plan) {
  std::vector<Command> commands;
  for (const auto& [shard, part] : plan) {
    const auto writes = [](const auto& step) { return step.second.writes(); };
    if (std::ranges::all_of(part.steps, writes)) continue;
    commands.push_back(MakeCommand(Verb::kPeek, shard, Part{.steps = part.steps}));
  }
  const std::vector<Result> results = router_.SendAll(commands, absl::InfiniteFuture());
  for (size_t i = 0; i < commands.size(); ++i) {
    plan[commands[i].shard].expected = Unpack<Vote>(results[i].body).found;
  }
}

Decision ShardClerk::Try(const Plan& plan) {
  const size_t home = plan.begin()->second.home;
  const std::vector<Gid> owners = router_.config().shards;
  const auto is_at_home = [&](const auto& part) { return owners[part.first] == owners[home]; };
  const bool one_phase = design::kOnePhase && std::ranges::all_of(plan, is_at_home);
  if (design::kClerkCoordinates && !one_phase)
    return Coordinate(router_, plan).value_or(Decision{});
  const Verb verb = one_phase ? Verb::kOnePhase : Verb::kCoordinate;
  return Unpack<Decision>(router_.Send(MakeCommand(verb, home, plan)).body);
}

}  // namespace shardkv
