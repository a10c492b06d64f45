// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab M. sim/rule.h explains the table. "The paper" is Dean and Ghemawat's, of 2004.

#ifndef RAFTLAB_TESTS_MAPREDUCE_RULES_H_
#define RAFTLAB_TESTS_MAPREDUCE_RULES_H_

#include "sim/rule.h"

namespace tests::mapreduce_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kOutput{"mapreduce.output", kSafety, "MA", "mapreduce/job.h",
    "Every partition has a final file with one line per key, in ascending key order: the key, a "
    "space, and the result of Reduce.", {}, Rule::kAboutSaves,
    "Check how the reduce task groups the keys, and the lines that it writes."};
inline constexpr Rule kMapInput{"mapreduce.map-input", kContract, "MA", "mapreduce/functions.h",
    "Map is called with the name and the entire contents of an input file.", {}, Rule::kAboutSaves,
    "Check which file the map task reads, and what it passes to Map."};
inline constexpr Rule kAllValues{"mapreduce.all-values", kSafety, "MA", "MapReduce paper, 3.1",
    "Reduce is called with a key and exactly the values that one run of each map task produced "
    "for it.", {},
    Rule::kAboutSaves,
    "Compare the files that map tasks write with those that reduce tasks read."};
inline constexpr Rule kWork{"mapreduce.work", kContract, "MA", "this lab",
    "The workers call Map for each input file, and Reduce for each key. The coordinator calls "
    "neither.", {}, {},
    "Check how the worker runs map tasks and reduce tasks."};
inline constexpr Conduct kOnce{"mapreduce.once", kBudget, "MA", "this lab",
    "Without faults, Map runs once per input file and Reduce runs once per key.", {}, {},
    "Check how the coordinator marks a task as running, and its timeout."};
inline constexpr MainTask kSharesTasks{"mapreduce.once.never", kBudget, "MA", "MapReduce paper, 3.1",
    "Tasks are divided among the workers: without faults, they do not all run the same map task.",
    {}, {},
    "Check how the coordinator picks the next task and marks it as running."};
inline constexpr Rule kParallel{"mapreduce.parallel", kLiveness, "MA", "MapReduce paper, 3.1",
    "Without faults, no worker is idle for {0} while a task is ready to start. Reduce tasks are "
    "ready once all calls to Map have returned.", {absl::Seconds(3)}, {},
    "Check how the coordinator picks the next task, and how long workers sleep."};
inline constexpr Rule kNoEarlyEnd{"mapreduce.no-early-end", kSafety, "MA", "this lab",
    "On the coordinator and on every worker, Run() returns only once all final files are "
    "complete. These files do not change afterwards.", {}, {},
    "Check how the coordinator decides that the job is finished."};
inline constexpr Conduct kEnd{"mapreduce.end", kLiveness, "MA", "this lab",
    "Without faults, Run() returns on all machines within {0} after the last final file is "
    "complete.", {absl::Seconds(5)}, {},
    "Check the coordinator's reply to a worker after the last task."};
inline constexpr Rule kProgress{"mapreduce.progress", kLiveness, "MA", "this lab",
    "If a worker is running, a job ends within {0} of its start or last fault. By then, Run() has "
    "returned on the coordinator and on every running worker.", {absl::Seconds(45)}, {},
    "Check how the coordinator handles a finished task, and its timeout for a silent worker."};
inline constexpr Conduct kWaitInPeace{"mapreduce.wait-in-peace", kBudget, "MA", "this lab",
    "On a reliable network, a machine's RPCs and file reads total at most {0} per second.",
    {1'000}, {},
    "Add a pause to this machine's polling loop."};
inline constexpr Rule kInputsStay{"mapreduce.inputs-stay", kContract, "MA", "mapreduce/files.h",
    "Input files are never modified, renamed or removed.", {}, Rule::kAboutSaves,
    "Check the names of the files that the tasks write."};
inline constexpr Rule kFileLimits{"mapreduce.file-limits", kBudget, "MA", "this lab",
    "A job in a test has at most {0} files. Each file is at most {1} KiB, and its name is 1 to "
    "{2} bytes long.", {1'000, 64, 100}, Rule::kAboutSaves,
    "Check the names and sizes of the files that the tasks write."};
inline constexpr Rule kOpenCalls{"mapreduce.open-calls", kBudget, "MA", "this lab",
    "A machine has at most {0} file, Map and Reduce calls in progress at once.", {500}, {},
    "Check the loop that starts these calls."};

inline constexpr Conduct kFinal{"mapreduce.final", kSafety, "MB", "MapReduce paper, 3.3",
    "A final file is complete as soon as it exists, and never changes or disappears. Rename may "
    "replace it with an identical file.", {}, Rule::kAboutSaves,
    "In the reduce task, write a temporary file and then rename it."};
inline constexpr Rule kTakeOver{"mapreduce.take-over", kLiveness, "MB", "MapReduce paper, 3.3",
    "On a reliable network, if a worker crashes during a task, an idle worker starts that task "
    "within the job's timeout plus {0}.", {absl::Seconds(5)}, {},
    "Check the coordinator's task timeout."};
inline constexpr Conduct kKeepWork{"mapreduce.keep-work", kBudget, "MB", "this lab",
    "On a reliable network, each task runs at most once, not counting runs on workers that have "
    "ever crashed or paused.", {}, {},
    "Check the coordinator's task timeout, and how it handles a late report."};
inline constexpr MainTask kReassignsTasks{
    "mapreduce.keep-work.never", kBudget, "MB", "MapReduce paper, 3.3",
    "Tasks have an owner and a timeout: without faults, the workers do not all run every map "
    "task, and no task is reassigned within the first {0} percent of its timeout.", {10}, {},
    "Make the coordinator assign each task to one worker, and reassign it only after its timeout."};
// clang-format on

}  // namespace tests::mapreduce_rules

#endif  // RAFTLAB_TESTS_MAPREDUCE_RULES_H_
