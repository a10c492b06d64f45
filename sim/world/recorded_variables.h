// Part of Raftlab, under the MIT License (see LICENSE).
//
// Loads the plugin that records variables (sim/variables/README.md), and joins it to runs.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_
#define RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "sim/report_section.h"
#include "sim/variable_recorder.h"
#include "sim/world/run.h"
#include "sim/world/write_evidence.h"

namespace sim::variables {

// Later runs of this process record variables. For the picture, these are the runs with
// RunOptions::record_run, and their recording gets the row "variables". Any other query is answered
// by each verbose run, in RunResult::variables.
void SetQuery(Query query);
bool HasQuery();

// --- Evidence for a report. Each lab gets that of write_evidence.h. A lab that can tell which values are
// wrong adds an inspector. ---

struct Inspection {
  VariableEvidence evidence = {};
  std::string culprit = {};    // the statement that the evidence blames, if any
  std::string finding = {};    // lines about the run's first wrong write, even if the run passes
  std::string fields = {};     // which field holds which variable of the protocol
  bool is_conclusive = false;  // the evidence shows the mistake, so a report needs no more
  std::string decisive_place = {};  // the statement whose source the report quotes, if any
};

// Reads the changes when a recorded run has ended. It may add rows to the recording, if there is one.
using Inspector =
    std::function<Inspection(std::span<const Write>, const Incident&, viewer::Recording*)>;

// Explains the failures of a service, whose state lies deep inside containers.
using LeafInspector = std::function<Inspection(std::span<const LeafEvent>, const Incident&)>;

// A test calls these four during its run, and the first three before any server runs.
void SetInspector(Inspector inspector);
void SetLeafInspector(LeafInspector inspector);
// The runs of a service are long. So InspectRepeat gets more time, and skips the classes below the service.
void InspectOnlyAbove(const std::vector<std::string_view>& classes);
bool IsRunRecorded();

bool CanBeInspected(const RunResult& result);
// Repeats a run for its evidence, with a limit on its CPU time. Of a longer run, only an inspector sees
// the beginning. Finds nothing without the plugin, or if the repeat ends with another hash than `hash`.
Inspection InspectRepeat(RunOptions options, const RunBody& body, std::optional<uint64_t> hash);

// Call this before the run fails for that access.
void NoteBadIndex(std::optional<BadIndex> access);

// The run's own process calls these two, around the run.
void BeginRun(const RunOptions& options);
void FinishRun(World& world, RunResult* result);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_
