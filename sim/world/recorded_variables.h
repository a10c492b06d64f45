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

// --- Evidence for a report. Only a lab knows which values are wrong, and which ones matter. ---

struct Inspection {
  VariableEvidence evidence = {};
  std::string culprit = {};  // the statement that the evidence blames, if any
  std::string finding = {};  // lines about the run's first wrong write, even if the run passes
  std::string fields = {};   // which field holds which variable of the protocol
};

struct Inspector {
  // Reads the changes when a recorded run has ended. It may add rows to the recording, if there is one.
  std::function<Inspection(std::span<const Write>, const Incident&, viewer::Recording*)> inspect;
  bool explains_failures = false;  // otherwise it only adds to pictures
};

// Explains the failures of a service, whose state lies deep inside containers. Its runs are long, so
// InspectRepeat gives it more time, and records nothing in the classes that it does not need.
struct LeafInspector {
  std::function<Inspection(std::span<const LeafEvent>, const Incident&)> inspect;
  std::vector<std::string_view> opaque_classes;
};

// A test calls these three during its run, and the setters before any server runs.
void SetInspector(Inspector inspector);
void SetLeafInspector(LeafInspector inspector);
bool IsRunRecorded();

// Has the run set an inspector that explains failures?
bool CanBeInspected(const RunResult& result);
// Repeats a run for its inspector, with a limit on its CPU time. Of a longer run, the inspector sees
// the beginning. Finds nothing without the plugin, or if the repeat ends with another hash than `hash`.
Inspection InspectRepeat(RunOptions options, const RunBody& body, std::optional<uint64_t> hash);

// Call this before the run fails for that access.
void NoteBadIndex(std::optional<BadIndex> access);
bool HasBadIndex();

// The run's own process calls these two, around the run.
void BeginRun(const RunOptions& options);
void FinishRun(World& world, RunResult* result);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_RECORDED_VARIABLES_H_
