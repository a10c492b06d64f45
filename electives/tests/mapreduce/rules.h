// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab M. sim/rule.h explains the table. "The paper" is Dean and Ghemawat's, of 2004.

#ifndef RAFTLAB_TESTS_MAPREDUCE_RULES_H_
#define RAFTLAB_TESTS_MAPREDUCE_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"

namespace tests::mapreduce_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kOutput{"mapreduce.output", kSafety, "MA", "mapreduce/job.h",
    "Every partition has a final file with one line per key, in ascending key order: the key, a "
    "space, and the result of Reduce.", {}, Rule::kAboutSaves};
inline constexpr Rule kMapInput{"mapreduce.map-input", kContract, "MA", "mapreduce/functions.h",
    "Map is called with the name and the entire contents of an input file.", {}, Rule::kAboutSaves};
inline constexpr Rule kAllValues{"mapreduce.all-values", kSafety, "MA", "MapReduce paper, 3.1",
    "Reduce is called with a key and exactly the values that one run of each map task produced "
    "for it.", {},
    Rule::kAboutSaves};
inline constexpr Rule kWork{"mapreduce.work", kContract, "MA", "this lab",
    "The workers call Map for each input file, and Reduce for each key. The coordinator calls "
    "neither."};
inline constinit Conduct kOnce{"mapreduce.once", kBudget, "MA", "this lab",
    "Without faults, Map runs once per input file and Reduce runs once per key."};
inline constexpr MainTask kSharesTasks{"mapreduce.once.never", kBudget, "MA", "MapReduce paper, 3.1",
    "Tasks are divided among the workers: without faults, they do not all run the same map task."};
inline constexpr Rule kParallel{"mapreduce.parallel", kLiveness, "MA", "MapReduce paper, 3.1",
    "Without faults, no worker is idle for {0} while a task is ready to start. Reduce tasks are "
    "ready once all calls to Map have returned.", {absl::Seconds(3)}};
inline constexpr Rule kNoEarlyEnd{"mapreduce.no-early-end", kSafety, "MA", "this lab",
    "On the coordinator and on every worker, Run() returns only once all final files are "
    "complete. These files do not change afterwards."};
inline constinit Conduct kEnd{"mapreduce.end", kLiveness, "MA", "this lab",
    "Without faults, Run() returns on all machines within {0} after the last final file is "
    "complete.", {absl::Seconds(5)}};
inline constexpr Rule kProgress{"mapreduce.progress", kLiveness, "MA", "this lab",
    "If a worker is running, a job ends within {0} of its start or last fault. By then, Run() has "
    "returned on the coordinator and on every running worker.", {absl::Seconds(45)}};
inline constinit Conduct kWaitInPeace{"mapreduce.wait-in-peace", kBudget, "MA", "this lab",
    "On a reliable network, a machine's RPCs and file reads total at most {0} per second.",
    {1'000}};
inline constexpr Rule kInputsStay{"mapreduce.inputs-stay", kContract, "MA", "mapreduce/files.h",
    "Input files are never modified, renamed or removed.", {}, Rule::kAboutSaves};
inline constexpr Rule kFileLimits{"mapreduce.file-limits", kBudget, "MA", "this lab",
    "A job in a test has at most {0} files. Each file is at most {1} KiB, and its name is 1 to "
    "{2} bytes long.", {1'000, 64, 100}, Rule::kAboutSaves};
inline constexpr Rule kOpenCalls{"mapreduce.open-calls", kBudget, "MA", "this lab",
    "A machine has at most {0} file, Map and Reduce calls in progress at once.", {500}};

inline constexpr Conduct kFinal{"mapreduce.final", kSafety, "MB", "MapReduce paper, 3.3",
    "A final file is complete as soon as it exists, and never changes or disappears. Rename may "
    "replace it with an identical file.", {}, Rule::kAboutSaves};
inline constexpr Rule kTakeOver{"mapreduce.take-over", kLiveness, "MB", "MapReduce paper, 3.3",
    "On a reliable network, if a worker crashes during a task, an idle worker starts that task "
    "within the job's timeout plus {0}.", {absl::Seconds(5)}};
inline constinit Conduct kKeepWork{"mapreduce.keep-work", kBudget, "MB", "this lab",
    "On a reliable network, each task runs at most once, not counting runs on workers that have "
    "ever crashed or paused."};
inline constexpr MainTask kReassignsTasks{
    "mapreduce.keep-work.never", kBudget, "MB", "MapReduce paper, 3.3",
    "Tasks have an owner and a timeout: without faults, the workers do not all run every map "
    "task, and no task is reassigned within the first {0} percent of its timeout.", {10}};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kOnce, {}, Off{"JobMA.JobCount"}},
    {kEnd, {{absl::Seconds(1), absl::Seconds(10)}}},
    {kWaitInPeace, {{10, 100'000}}, Off{}},
    {kKeepWork, {}, Off{}},
};
// clang-format on

}  // namespace tests::mapreduce_rules

#endif  // RAFTLAB_TESTS_MAPREDUCE_RULES_H_
