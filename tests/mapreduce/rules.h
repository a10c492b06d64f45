// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab M. sim/rule.h explains the table. "The paper" is Dean and Ghemawat's, of 2004.

#ifndef RAFTLAB_TESTS_MAPREDUCE_RULES_H_
#define RAFTLAB_TESTS_MAPREDUCE_RULES_H_

#include "sim/rule.h"

namespace tests::mapreduce_rules {

using sim::Conduct;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kOutput{"mapreduce.output", kSafety, "MA", "mapreduce/job.h",
    "Each partition has a final file. It has one line for each of its keys, in ascending order: "
    "the key, a space, and the result of Reduce.", {}, Rule::kAboutSaves};
inline constexpr Rule kMapInput{"mapreduce.map-input", kContract, "MA", "mapreduce/functions.h",
    "Map gets the name and the whole contents of an input file.", {}, Rule::kAboutSaves};
inline constexpr Rule kAllValues{"mapreduce.all-values", kSafety, "MA", "MapReduce paper, 3.1",
    "Reduce gets a key with exactly the values that one run of each map task has made for it.", {},
    Rule::kAboutSaves};
inline constexpr Rule kWork{"mapreduce.work", kContract, "MA", "this lab",
    "The workers call Map for each input file, and Reduce for each key. The coordinator calls "
    "neither."};
inline constexpr Rule kOnce{"mapreduce.once", kBudget, "MA", "this lab",
    "Without a fault, Map runs once for each input file, and Reduce once for each key."};
inline constexpr Rule kParallel{"mapreduce.parallel", kLiveness, "MA", "MapReduce paper, 3.1",
    "Without a fault, no worker is idle for {0} while a task could begin. A reduce task could "
    "begin when all calls of Map have returned.", {absl::Seconds(3)}};
inline constexpr Rule kNoEarlyEnd{"mapreduce.no-early-end", kSafety, "MA", "this lab",
    "Run() returns only when all final files are complete, on the coordinator and on each worker. "
    "These files do not change afterwards."};
inline constexpr Rule kEnd{"mapreduce.end", kLiveness, "MA", "this lab",
    "Without a fault, Run() returns on all machines within {0} after the last final file is "
    "complete.", {absl::Seconds(5)}};
inline constexpr Rule kProgress{"mapreduce.progress", kLiveness, "MA", "this lab",
    "A job ends within {0} after its start or its last fault, if a worker runs. Then Run() has "
    "returned on the coordinator and on each running worker.", {absl::Seconds(45)}};
inline constexpr Conduct kWaitInPeace{"mapreduce.wait-in-peace", kBudget, "MA", "this lab",
    "On a good network, a machine makes at most {0} remote calls and reads of files in a second.",
    {1'000}};
inline constexpr Rule kInputsStay{"mapreduce.inputs-stay", kContract, "MA", "mapreduce/files.h",
    "Nobody changes, renames or removes an input file.", {}, Rule::kAboutSaves};
inline constexpr Rule kFileLimits{"mapreduce.file-limits", kBudget, "MA", "this lab",
    "A test's job has at most {0} files. A file has at most {1} KiB, and its name has 1 to {2} "
    "bytes.", {1'000, 64, 100}, Rule::kAboutSaves};
inline constexpr Rule kOpenCalls{"mapreduce.open-calls", kBudget, "MA", "this lab",
    "A machine has at most {0} open calls of the files, Map and Reduce.", {500}};

inline constexpr Rule kFinal{"mapreduce.final", kSafety, "MB", "MapReduce paper, 3.3",
    "A final file is complete from its first moment, and never changes or disappears. Rename may "
    "replace it by a file with the same bytes.", {}, Rule::kAboutSaves};
inline constexpr Rule kTakeOver{"mapreduce.take-over", kLiveness, "MB", "MapReduce paper, 3.3",
    "If a worker crashes in a task on a good network, an idle worker begins this task within the "
    "job's timeout plus {0}.", {absl::Seconds(5)}};
inline constexpr Rule kKeepWork{"mapreduce.keep-work", kBudget, "MB", "this lab",
    "On a good network, the workers that have never crashed or paused run each task at most once, "
    "all together."};
// clang-format on

}  // namespace tests::mapreduce_rules

#endif  // RAFTLAB_TESTS_MAPREDUCE_RULES_H_
