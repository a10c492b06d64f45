// Part of Raftlab, under the MIT License (see LICENSE).
//
// Loads the plugin that records variables (sim/variables/README.md), and joins it to runs.

#ifndef RAFTLAB_REPORT_RECORDED_VARIABLES_H_
#define RAFTLAB_REPORT_RECORDED_VARIABLES_H_

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "report/run.h"
#include "report/story/incident.h"
#include "report/story/value_origin.h"
#include "report/text/section.h"
#include "sim/variable_recorder.h"

namespace sim::variables {

// Later runs of this process record variables. For the picture, these are the runs with
// RunOptions::record_run, and their recording gets the row "variables". Any other query is answered
// by each verbose run, in RunResult::variables.
void SetQuery(Query query);
bool HasQuery();

// --- The story of a failure. event_choice.h chooses its events for every lab. A lab that can tell which
// values are wrong adds an inspector. ---

struct Inspection {
  std::vector<SelectedEvent> marks =
      {};                      // the events with wrong values, the most important one first
  bool is_conclusive = false;  // the marked events show the mistake, so the story needs no context
  std::vector<SelectedEvent> origins =
      {};  // the last writes to the state that the failure depends on
  ServiceWords words = {};
  // An inspector adds facts, its own guess, and the options of replays.
  VariableEvidence evidence = {};
  std::vector<viewer::EventKey> chosen = {};  // as in RunResult
  std::string culprit = {};  // the statement or field that the evidence blames, if any
  std::string finding = {};  // lines about the run's first wrong write, even if the run passes
  std::string fields = {};   // which field holds which variable of the protocol
};

// Reads the events when a recorded run has ended. It may add rows to the recording, if there is one.
// SetInspector's also gets the events without writes that the judge has seen in any other failed run.
using Inspector = std::function<Inspection(const Stream&, const Incident&, viewer::Recording*)>;

// A test calls these four during its run, and the first three before any server runs.
void SetInspector(Inspector inspector);
// A service's state lies deep inside containers, so its inspector gets a stream by leaves. Each entry that
// the service receives, as the `receipt` report shows, triggers an event.
void SetServiceInspector(Inspector inspector, std::string_view receipt);
// The runs of a service are long. So InspectRepeat gets more time, and skips the classes below the service.
void InspectOnlyAbove(const std::vector<std::string_view>& classes);
bool IsRunRecorded();

bool CanBeInspected(const RunResult& result);
// Repeats a run for its evidence, with a limit on its CPU time. Finds nothing without the plugin, or if
// the repeat ends with another hash than `hash`, as it does at that limit. Of a service, it then says why.
Inspection InspectRepeat(RunOptions options, const RunBody& body, std::optional<uint64_t> hash);

// A test that starts over with empty disks calls this with the last line of its log.
void ForgetEarlierEvents(int64_t line);

// The run's own process calls these two, around the run.
void BeginRun(const RunOptions& options);
void FinishRun(World& world, const Failure& failure, RunResult* result);
// Its parent calls this, when the result has its backtrace.
void LayOutStory(RunResult* result);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_RECORDED_VARIABLES_H_
