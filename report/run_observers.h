// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that follows a run with a log, for its report and its picture.

#ifndef RAFTLAB_REPORT_RUN_OBSERVERS_H_
#define RAFTLAB_REPORT_RUN_OBSERVERS_H_

#include <optional>

#include "report/equal_timeouts.h"
#include "report/log_tail.h"
#include "report/run_recorder.h"
#include "report/story/seen_events.h"
#include "sim/world/world.h"

namespace sim {

struct RunObservers {
  RunObservers(World& world, bool records_run) {
    world.observers().Add(&log);
    world.observers().Add(&events);
    world.observers().Add(&timeouts);
    if (records_run) recorder.emplace(world);
  }

  LogTail log;
  variables::SeenEvents events;
  EqualTimeouts timeouts;
  std::optional<RunRecorder> recorder;
};

// Null in a run without a log. Each run is a process of its own, and ends with it.
inline RunObservers* g_run_observers = nullptr;

// The recording of this run, full or not. Null if there is none.
inline viewer::Recording* WholeRecording() {
  const bool is_recorded = g_run_observers != nullptr && g_run_observers->recorder.has_value();
  return is_recorded ? &g_run_observers->recorder->recording() : nullptr;
}

}  // namespace sim

#endif  // RAFTLAB_REPORT_RUN_OBSERVERS_H_
