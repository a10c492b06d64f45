// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/sweep.h"

#include <cstddef>
#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/sim.h"
#include "sim/threads/places.h"
#include "tests/cluster/calls.h"

namespace tests {
namespace {

// Servers with long timeouts need some seconds to recover, and a run has 120 s.
constexpr sim::Nanos kLastBegin = 90'000'000'000;
// Random faults find most of the other kinds, too. So they get only one play in four.
constexpr int kPlaysToOtherKind = 4;

// Draws up to `most` deviations. A line of code counts once, however often the servers pass it.
std::vector<Deviation> Draw(const std::vector<Deviation>& possible, int most,
                            sim::Choices& chance) {
  std::map<std::pair<Deviation::Kind, std::string>, std::vector<const Deviation*>> by_name;
  // A mark has addresses, which differ between builds. So marks are in the order of their first use.
  std::map<std::string, std::string> names;
  for (const Deviation& one : possible) {
    const bool is_mark = one.point.find(sim::threads::kMarkBegin) != std::string::npos;
    const auto name =
        names.emplace(one.point, is_mark ? std::to_string(names.size()) : one.point).first;
    by_name[{one.kind, name->second}].push_back(&one);
  }
  std::vector<Deviation> drawn;
  while (!by_name.empty() && std::ssize(drawn) < most) {
    const auto name =
        std::next(by_name.begin(), static_cast<ptrdiff_t>(chance.Choose(by_name.size(), "point")));
    const bool takes_first = chance.Chance(1, 2, "first");
    drawn.push_back(*name->second[takes_first ? 0 : chance.Choose(name->second.size(), "count")]);
    by_name.erase(name);
  }
  return drawn;
}

}  // namespace

bool Sweep::HasTime() const { return world_.now() <= kLastBegin; }

void Sweep::Run(const std::vector<Scenario>& scenarios, int plays) {
  if (PlayRequest(scenarios)) return;
  sim::Choices& chance = world_.choices("deviations");
  // Slow servers have no time for all scenarios, so each may be the first.
  const size_t first = chance.Choose(scenarios.size(), "first-scenario");
  for (size_t i = 0; i < scenarios.size() && HasTime(); ++i) {
    const Scenario& scenario = scenarios[(first + i) % scenarios.size()];
    Begin(scenario);
    const sim::NodeId focus = scenario.focus ? ground_.first + scenario.focus() : sim::kJudge;
    std::vector<Deviation> stops;
    std::vector<Deviation> others;
    for (Deviation& one : Play(scenario, {}, /*sees_windows=*/true).possible) {
      if (!OnlyStops(one)) {
        others.push_back(std::move(one));
      } else if (focus == sim::kJudge || one.node == focus) {
        stops.push_back(std::move(one));
      }
    }
    others = Draw(others, plays / kPlaysToOtherKind, chance);
    for (const Deviation& stop : Draw(stops, plays - static_cast<int>(others.size()), chance)) {
      if (HasTime()) PlayWith(scenario, stop);
    }
    for (const Deviation& other : others) {
      if (HasTime()) PlayWith(scenario, other);
    }
  }
}

bool Sweep::PlayWith(const Scenario& scenario, const Deviation& deviation) {
  Begin(scenario);
  const std::vector<Deviation> planned = Spread(scenario, deviation);
  return Play(scenario, planned, OnlyStops(deviation)).unused.size() < planned.size();
}

// Each play has other timers, so another server may have the role in which it passes this line.
std::vector<Deviation> Sweep::Spread(const Scenario& scenario, Deviation deviation) const {
  if (!OnlyStops(deviation)) return {deviation};
  std::vector<Deviation> spread;
  for (int server = 0; server < ground_.count; ++server) {
    deviation.node = ground_.first + server;
    if (!scenario.focus || scenario.focus() == server) spread.push_back(deviation);
  }
  return spread;
}

void Sweep::Begin(const Scenario& scenario) {
  sim::Log(sim::Topic::kTest, "scenario: %s", scenario.about);
  scenario.before();
}

Sweep::Played Sweep::Play(const Scenario& scenario, const std::vector<Deviation>& deviations,
                          bool sees_windows) {
  std::vector<std::string>& notes = world_.notes();
  const size_t other_notes = notes.size();
  notes.push_back(absl::StrCat("scenario: ", scenario.about));
  Played played;
  {
    const Deviator deviator(world_, ground_, deviations, scenario.supply, sees_windows);
    scenario.play();
    played = {deviator.unused(), deviator.possible()};
  }
  std::erase_if(played.possible, std::not_fn(scenario.allows));
  scenario.after();
  notes.resize(other_notes);
  return played;
}

// A request is the scenario's number and the deviations, with a "+" between them.
bool Sweep::PlayRequest(const std::vector<Scenario>& scenarios) {
  const std::string& request = world_.options().variation.deviations;
  if (request.empty()) return false;
  world_.stats()["scenarios"] = std::ssize(scenarios);
  const std::vector<std::string> parts = absl::StrSplit(request, '+');
  size_t number = 0;
  if (!absl::SimpleAtoi(parts.front(), &number) || number >= scenarios.size()) {
    Skip(absl::StrCat("this test has no scenario \"", parts.front(), "\""));
  }
  std::vector<Deviation> deviations;
  for (size_t i = 1; i < parts.size(); ++i) {
    const std::optional<Deviation> read = Deviation::Read(parts[i]);
    if (!read.has_value()) {
      Skip(absl::StrCat("\"", parts[i], "\" is not a deviation"));
    }
    deviations.push_back(*read);
  }
  Begin(scenarios[number]);
  const Played played = Play(scenarios[number], deviations, /*sees_windows=*/true);
  if (!played.unused.empty()) {
    Skip(absl::StrCat("the deviation ", played.unused.front().Text(),
                      " has not happened. After a change of the code, search again"));
  }
  for (const Deviation& next : played.possible) world_.next_deviations().push_back(next.Text());
  return true;
}

}  // namespace tests
