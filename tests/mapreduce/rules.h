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
    "Each partition has a final file. It has one line for each of its keys, in ascending order: "
    "the key, a space, and the result of Reduce.", {}, Rule::kAboutSaves,
    "The reduce task: its grouping of the keys, and the lines that it writes."};
inline constexpr Rule kMapInput{"mapreduce.map-input", kContract, "MA", "mapreduce/functions.h",
    "Map gets the name and the whole contents of an input file.", {}, Rule::kAboutSaves,
    "The map task: the file that it reads, and the arguments of Map."};
inline constexpr Rule kAllValues{"mapreduce.all-values", kSafety, "MA", "MapReduce paper, 3.1",
    "Reduce gets a key with exactly the values that one run of each map task has made for it.", {},
    Rule::kAboutSaves,
    "The files that a map task writes, and those that a reduce task reads."};
inline constexpr Rule kWork{"mapreduce.work", kContract, "MA", "this lab",
    "The workers call Map for each input file, and Reduce for each key. The coordinator calls "
    "neither.", {}, {},
    "The worker's two kinds of task."};
inline constexpr Conduct kOnce{"mapreduce.once", kBudget, "MA", "this lab",
    "Without a fault, Map runs once for each input file, and Reduce once for each key.", {}, {},
    "The coordinator's note that a task has begun, and its timeout."};
inline constexpr MainTask kSharesTasks{"mapreduce.once.never", kBudget, "MA", "MapReduce paper, 3.1",
    "The workers share the tasks: without a fault, they do not all run the same map task.", {}, {},
    "The coordinator's choice of the next task, and its note that a task has begun."};
inline constexpr Rule kParallel{"mapreduce.parallel", kLiveness, "MA", "MapReduce paper, 3.1",
    "Without a fault, no worker is idle for {0} while a task could begin. A reduce task could "
    "begin when all calls of Map have returned.", {absl::Seconds(3)}, {},
    "The coordinator's choice of the next task, and the worker's pause."};
inline constexpr Rule kNoEarlyEnd{"mapreduce.no-early-end", kSafety, "MA", "this lab",
    "Run() returns only when all final files are complete, on the coordinator and on each worker. "
    "These files do not change afterwards.", {}, {},
    "The condition under which the coordinator calls the job finished."};
inline constexpr Conduct kEnd{"mapreduce.end", kLiveness, "MA", "this lab",
    "Without a fault, Run() returns on all machines within {0} after the last final file is "
    "complete.", {absl::Seconds(5)}, {},
    "The coordinator's answer to a worker after the last task."};
inline constexpr Rule kProgress{"mapreduce.progress", kLiveness, "MA", "this lab",
    "A job ends within {0} after its start or its last fault, if a worker runs. Then Run() has "
    "returned on the coordinator and on each running worker.", {absl::Seconds(45)}, {},
    "The coordinator's handling of a finished task, and its timeout for a silent worker."};
inline constexpr Conduct kWaitInPeace{"mapreduce.wait-in-peace", kBudget, "MA", "this lab",
    "On a good network, a machine makes at most {0} remote calls and reads of files in a second.",
    {1'000}, {},
    "The loop in which this machine waits: it needs a pause."};
inline constexpr Rule kInputsStay{"mapreduce.inputs-stay", kContract, "MA", "mapreduce/files.h",
    "Nobody changes, renames or removes an input file.", {}, Rule::kAboutSaves,
    "The names of the files that the tasks write."};
inline constexpr Rule kFileLimits{"mapreduce.file-limits", kBudget, "MA", "this lab",
    "A test's job has at most {0} files. A file has at most {1} KiB, and its name has 1 to {2} "
    "bytes.", {1'000, 64, 100}, Rule::kAboutSaves,
    "The names and the sizes of the files that the tasks write."};
inline constexpr Rule kOpenCalls{"mapreduce.open-calls", kBudget, "MA", "this lab",
    "A machine has at most {0} open calls of the files, Map and Reduce.", {500}, {},
    "The loop that starts these calls."};

inline constexpr Conduct kFinal{"mapreduce.final", kSafety, "MB", "MapReduce paper, 3.3",
    "A final file is complete from its first moment, and never changes or disappears. Rename may "
    "replace it by a file with the same bytes.", {}, Rule::kAboutSaves,
    "The reduce task: it must write a draft, and then rename it."};
inline constexpr Rule kTakeOver{"mapreduce.take-over", kLiveness, "MB", "MapReduce paper, 3.3",
    "If a worker crashes in a task on a good network, an idle worker begins this task within the "
    "job's timeout plus {0}.", {absl::Seconds(5)}, {},
    "The coordinator's timeout for a task."};
inline constexpr Conduct kKeepWork{"mapreduce.keep-work", kBudget, "MB", "this lab",
    "On a good network, the workers that have never crashed or paused run each task at most once, "
    "all together.", {}, {},
    "The coordinator's timeout for a task, and its handling of a late report."};
inline constexpr MainTask kReassignsTasks{
    "mapreduce.keep-work.never", kBudget, "MB", "MapReduce paper, 3.3",
    "Tasks have an owner and a timeout. Without a fault, the workers do not all run every map "
    "task, and no task is given away within the first {0} percent of its timeout.", {10}, {},
    "The coordinator's choice of the next task: it must give each task to one worker, and give it "
    "away only after its timeout."};
// clang-format on

}  // namespace tests::mapreduce_rules

#endif  // RAFTLAB_TESTS_MAPREDUCE_RULES_H_
