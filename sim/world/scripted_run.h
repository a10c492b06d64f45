// Part of Raftlab, under the MIT License (see LICENSE).
//
// What differs in a run that a scenario drives step by step (tests/play/). The player of scenarios
// sets these hooks. They are global because each run is a process of its own.

#ifndef RAFTLAB_SIM_WORLD_SCRIPTED_RUN_H_
#define RAFTLAB_SIM_WORLD_SCRIPTED_RUN_H_

#include <functional>
#include <optional>

#include "sim/border.h"
#include "sim/rule.h"

namespace sim {

struct RunResult;

struct ScriptedRun {
  // How far the machine's clock is behind the world's, because the scenario has stopped it.
  std::function<Nanos(NodeId)> clock_lag;
  // What the machine's clock showed at this earlier time of the world.
  std::function<Nanos(NodeId, Nanos)> past_machine_time;
  // Whether the run goes on after this broken rule. Without a value, excuses.h decides.
  std::function<std::optional<bool>(const Rule&)> overlooks;
  // Adds the steps to the result of the run, however the run has ended.
  std::function<void(RunResult*)> complete_result;
};
inline ScriptedRun g_scripted_run;

// The key in a run's statistics for the step in which the run has ended.
inline constexpr char kStepOfScenario[] = "step";

// Converts the world's present time to that of a machine. A rule of the form "within this time" must
// use it, because no timer of a machine fires while its clock stands.
inline Nanos MachineTime(NodeId node, Nanos now) {
  return g_scripted_run.clock_lag ? now - g_scripted_run.clock_lag(node) : now;
}

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SCRIPTED_RUN_H_
