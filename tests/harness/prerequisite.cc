// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/prerequisite.h"

#include <algorithm>
#include <utility>

#include "sim/world/world.h"

namespace tests {
namespace {

struct Prerequisite {
  std::vector<std::string> tests;
  PrerequisiteTrial trial;  // empty once it has run
  const sim::Rule* violated = nullptr;
};

std::vector<Prerequisite>& AllPrerequisites() {
  static auto* const all = new std::vector<Prerequisite>;
  return *all;
}

}  // namespace

bool RegisterPrerequisite(std::vector<std::string> tests, PrerequisiteTrial trial) {
  AllPrerequisites().push_back({.tests = std::move(tests), .trial = std::move(trial)});
  return true;
}

const sim::Rule* FindMissingPrerequisite(std::string_view test) {
  const auto names_test = [test](const std::string& prefix) { return test.starts_with(prefix); };
  const bool can_start_runs = sim::World::CurrentOrNull() == nullptr;
  for (Prerequisite& each : AllPrerequisites()) {
    if (std::ranges::none_of(each.tests, names_test)) continue;
    if (each.trial && can_start_runs) each.violated = std::exchange(each.trial, nullptr)();
    if (each.violated != nullptr) return each.violated;
  }
  return nullptr;
}

}  // namespace tests
