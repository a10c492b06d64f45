// Part of Raftlab, under the MIT License (see LICENSE).
//
// For sim's own tests: a few nodes that all run one program, in a child process. A test gets back
// figures (Report), printed text and the run's verdict.
//
//   const RunResult result = RunScenario({.program = [](const BootImage&) { Report("n", 42); }});
//   EXPECT_EQ(result.stats.at("n"), 42);

#ifndef RAFTLAB_SELFTEST_SIM_SCENARIO_H_
#define RAFTLAB_SELFTEST_SIM_SCENARIO_H_

#include <cstdint>
#include <cstdio>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "report/run.h"
#include "sim/sim.h"
#include "sim/world/host.h"
#include "sim/world/world.h"

namespace sim {

struct Scenario {
  RunOptions options = {};
  int nodes = 1;
  Machine::Program program = [](const BootImage&) {};  // runs on every node
  // The judge's fiber. By default, it boots all nodes and lets them run for `duration`.
  std::function<void(World&)> test = {};
  absl::Duration duration = absl::Seconds(1);
  World::OutputHandler on_output = {};
};

inline void BootAll(World& world) {
  for (NodeId node = 0; node < world.node_count(); ++node) {
    world.Boot(node, world.node_count(), "");
  }
}

// The body of a run, for callers that start the run themselves.
inline RunBody BodyOf(const Scenario& scenario) {
  return [scenario](World& world) {
    world.AddNodes(std::make_unique<LocalHost>(world.host_options(), scenario.program),
                   scenario.nodes);
    world.SetOutputHandler(scenario.on_output);
    world.Run([&world, &scenario] {
      if (scenario.test) return scenario.test(world);
      BootAll(world);
      sim::SleepFor(scenario.duration);
    });
  };
}

inline RunResult RunScenario(const Scenario& scenario) {
  return RunInChild(scenario.options, BodyOf(scenario));
}

inline RunResult RunAndExpectPass(const Scenario& scenario) {
  RunResult result = RunScenario(scenario);
  EXPECT_EQ(VerdictName(result.verdict), "pass")
      << "seed " << scenario.options.seed << ": " << result.message;
  return result;
}

// Runs the seeds 1 to `seeds`, to see several schedules.
inline std::vector<RunResult> RunSeedsAndExpectPass(uint64_t seeds, Scenario scenario) {
  std::vector<RunResult> results;
  for (scenario.options.seed = 1; scenario.options.seed <= seeds; ++scenario.options.seed) {
    results.push_back(RunAndExpectPass(scenario));
  }
  return results;
}

// Runs `mistake` on a fiber of node 0, which is called "student".
inline RunResult RunStudent(const std::function<void()>& mistake) {
  return RunScenario({.program = [mistake](const BootImage&) { Go("student", mistake); }});
}
inline std::string BacktraceOf(const RunResult& result) {
  return absl::StrJoin(result.backtrace, "\n");
}

// Fails the run if the condition is false.
inline void Want(bool condition, const std::string& sentence) {
  if (!condition) Fail(Verdict::kSafety, sentence);
}

// Shortcuts for programs without a service.
inline void Persist(std::string state) {
  Machine::Current()->Emit({.kind = Output::Kind::kPersist, .bytes = std::move(state)});
}
inline void Print(const std::string& text) { std::fputs(text.c_str(), stdout); }

// Sends a program's figure to the parent. Both sides of the border are in one process here.
inline void Report(const std::string& name, int64_t value) {
  World::Current().stats()[name] = value;
}
inline void Count(const std::string& name) { ++World::Current().stats()[name]; }

}  // namespace sim

#endif  // RAFTLAB_SELFTEST_SIM_SCENARIO_H_
