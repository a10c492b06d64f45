// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab M. sim/world/situation.h explains the table, and situations/ detects them.

#ifndef RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_H_
#define RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::mapreduce_situations {

using sim::Situation;

// clang-format off
inline const Situation kParallelMaps{"mapreduce.parallel-maps", "MA",
    "Two workers run map tasks at the same time.", "JobMA.MapParallel"};
inline const Situation kParallelReduces{"mapreduce.parallel-reduces", "MA",
    "Two workers run reduce tasks at the same time.", "JobMA.ReduceParallel"};
inline const Situation kOvertakenTask{"mapreduce.overtaken-task", "MA",
    "A task has its result before a task that began earlier.", "JobMA.UnevenTasks"};
inline const Situation kWaitForMap{"mapreduce.wait-for-map", "MA",
    "A worker is idle for a second while another one runs a map task.", "JobMA.UnevenTasks"};
inline const Situation kWaitForReduce{"mapreduce.wait-for-reduce", "MA",
    "A worker is idle for a second while another one runs a reduce task.", "JobMA.EarlyExit"};
inline const Situation kNewWorker{"mapreduce.new-worker", "MA",
    "A worker starts when other workers have begun, and gets a task.", "JobMA.NewWorkers"};
inline const Situation kSecondReduce{"mapreduce.second-reduce", "MA",
    "A worker begins its second reduce task.", "JobMA.Wc"};
inline const Situation kEmptyInput{"mapreduce.empty-input", "MA",
    "Map returns no pair.", "JobMA.FewKeys"};
inline const Situation kEmptyPartition{"mapreduce.empty-partition", "MA",
    "A partition has no key, and gets an empty final file.", "JobMA.FewKeys", Situation::kFeature};
inline const Situation kEqualValues{"mapreduce.equal-values", "MA",
    "Reduce gets the same value twice.", "JobMA.Wc"};
inline const Situation kEmptyValue{"mapreduce.empty-value", "MA",
    "Reduce gets an empty value.", "JobMA.Indexer"};
inline const Situation kAnyBytes{"mapreduce.any-bytes", "MA",
    "Reduce gets a value with a line break and a zero byte.", "JobMA.Indexer", Situation::kFeature};
inline const Situation kManyTasks{"mapreduce.many-tasks", "MA",
    "The numbers of a map task and of a reduce task have two digits.", "JobMA.ManyTasks"};
inline const Situation kRequestsTogether{"mapreduce.requests-together", "MA",
    "Two requests reach the coordinator at the same moment.", "JobMA.ManyTasks"};

inline const Situation kNearTimeout{"mapreduce.near-timeout", "MB",
    "A task computes for more than 80% of the job's timeout.", "JobMB.SlowTasks"};
inline const Situation kLongPhase{"mapreduce.long-phase", "MB",
    "The first attempt at a map task begins more than a timeout after the job.", "JobMB.SlowTasks"};
inline const Situation kCrashInMap{"mapreduce.crash-in-map", "MB",
    "A worker crashes in a call of Map.", "JobMB.TakeOver"};
inline const Situation kCrashInReduce{"mapreduce.crash-in-reduce", "MB",
    "A worker crashes in a call of Reduce.", "JobMB.TakeOver"};
inline const Situation kCrashInWrite{"mapreduce.crash-in-write", "MB",
    "A worker crashes, and leaves a part of a file.", "JobMB.CrashAfterEachWrite",
    Situation::kFeature};
inline const Situation kCrashBeforeReport{"mapreduce.crash-before-report", "MB",
    "A worker crashes after it has made a final file, and before its next message.",
    "JobMB.CrashAfterEachWrite"};
inline const Situation kCrashBetweenTasks{"mapreduce.crash-between-tasks", "MB",
    "A worker crashes when the judge sees no open task on it.", "JobMB.CrashAfterEachMessage"};
inline const Situation kNoWorker{"mapreduce.no-worker", "MB",
    "No worker runs, and the job is not finished.", "JobMB.CrashAfterEachMessage"};
inline const Situation kWorksAgain{"mapreduce.works-again", "MB",
    "A worker begins a task again that it had begun before its crash.", "JobMB.CrashAfterEachWrite"};
inline const Situation kThirdAttempt{"mapreduce.third-attempt", "MB",
    "The third attempt at a task begins.", "JobMB.TakeOver"};
inline const Situation kPauseInWrite{"mapreduce.pause-in-write", "MB",
    "A worker pauses when it has written a part of a file.", "JobMB.LateWorker"};
inline const Situation kTwoWriters{"mapreduce.two-writers", "MB",
    "Two attempts at one task have unfinished writes at the same time, on running workers.",
    "JobMB.SideBySide", Situation::kFeature};
inline const Situation kLateMap{"mapreduce.late-map", "MB",
    "A map task writes when the reduce tasks have begun.", "JobMB.LateWorker JobMB.LateWorkerCrashes",
    Situation::kFeature};
inline const Situation kLateCrash{"mapreduce.late-crash", "MB",
    "A map task crashes in a write when the reduce tasks have begun.", "JobMB.LateWorkerCrashes"};
inline const Situation kFinalReplaced{"mapreduce.final-replaced", "MB",
    "A second attempt replaces a complete final file.", "JobMB.SideBySide"};
inline const Situation kWorkAfterEnd{"mapreduce.work-after-end", "MB",
    "A worker writes when the coordinator's Run() has returned.", "JobMB.LateWorker JobMB.LateReader"};
inline const Situation kLostRequest{"mapreduce.lost-request", "MB",
    "A request does not arrive, and its sender calls again.", "JobMB.LoseEachMessage JobMB.LongCut"};
inline const Situation kLostReply{"mapreduce.lost-reply", "MB",
    "A reply does not arrive, and its caller calls again.", "JobMB.LoseEachMessage",
    Situation::kFeature};
inline const Situation kCopyInPhase{"mapreduce.copy-in-phase", "MB",
    "A copy of a request arrives during a later task of the same phase.", "JobMB.RepeatEachRequest"};
inline const Situation kCopyAcrossPhases{"mapreduce.copy-across-phases", "MB",
    "A request from the time of the maps arrives again during the reduces.",
    "JobMB.RepeatEachRequest", Situation::kFeature};
inline const Situation kLongSilence{"mapreduce.long-silence", "MB",
    "Ten calls of a machine in a row get no reply.", "JobMB.LongCut"};
// clang-format on

}  // namespace tests::mapreduce_situations

#endif  // RAFTLAB_TESTS_MAPREDUCE_SITUATIONS_H_
