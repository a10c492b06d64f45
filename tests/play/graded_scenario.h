// Part of Raftlab, under the MIT License (see LICENSE).
//
// A course's scenario as a graded test. handout/course/scenarios.py writes a source with LAB_SCENARIO for
// each such file. So the text is a part of the judge, and the judge's version changes with it.

#ifndef RAFTLAB_TESTS_PLAY_GRADED_SCENARIO_H_
#define RAFTLAB_TESTS_PLAY_GRADED_SCENARIO_H_

#include <string>
#include <string_view>

#include "tests/harness/registry.h"

namespace tests::play {

struct GradedScenario {
  std::string suite;
  std::string name;
  std::string_view source;  // its name tells whether the test is hidden
  std::string file;         // the scenario's name in reports
  std::string text;
};

// Returns true, for an initialiser. REQUIRES: the program has the player of its lab.
bool RegisterGradedScenario(const GradedScenario& scenario, const Worth& worth);

}  // namespace tests::play

#define LAB_SCENARIO(suite, test_name, points, title, file, text)                               \
  [[gnu::section("lab_worth")]] static const ::tests::Worth worth_##suite##_##test_name{points, \
                                                                                        title}; \
  static const bool registered_##suite##_##test_name = ::tests::play::RegisterGradedScenario(   \
      {#suite, #test_name, __FILE__, file, text}, worth_##suite##_##test_name)

#endif  // RAFTLAB_TESTS_PLAY_GRADED_SCENARIO_H_
