// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab M. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_MAPREDUCE_GUESSES_H_
#define RAFTLAB_TESTS_MAPREDUCE_GUESSES_H_

#include "report/guess.h"

namespace tests::mapreduce_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kAssigning[] = "the coordinator's choice of a task";
inline constexpr char kRecording[] = "the coordinator's record of finished tasks";
inline constexpr char kTimeout[] = "the coordinator's timeout";
inline constexpr char kWorkerLoop[] = "the worker's Run()";
inline constexpr char kMapTask[] = "the worker's map task";
inline constexpr char kReduceTask[] = "the worker's reduce task";
inline constexpr char kWriting[] = "the worker's writing of a file";

// ---- Tasks. ----

inline constexpr Guess kEarlyReduce{{kRecording, kAssigning},
                                    "Reduce tasks may begin only when each map task has its own "
                                    "report. A repeated report counts once."};
inline constexpr Guess kEarlyEnd{
    {kRecording},
    "Each reduce task needs its own report, after its last write. A repeated report counts once."};
inline constexpr Guess kWorkerLeaves{
    {kWorkerLoop, kAssigning},
    "Neither a moment without a free task nor a call without a reply ends the job."};
inline constexpr Guess kFinishedAgain{{kRecording, kAssigning}, "A finished task stays finished."};
inline constexpr Guess kRunningAgain{
    {kAssigning, kTimeout}, "A running task is not free until the job's whole timeout has passed."};
inline constexpr Guess kNoTakeOver{{kTimeout}, "Another worker must get the task of a silent one."};
inline constexpr Guess kNoRetry{{kWorkerLoop}, "It must repeat a call that got no reply."};
inline constexpr Guess kNothingYet{{kWorkerLoop, kAssigning}, "No task has reached a worker."};

// ---- Data. ----

inline constexpr Guess kWrongInput{{kMapTask}};
inline constexpr Guess kWrongFormat{
    {kMapTask, kReduceTask}, "A key or a value must come back from its file with the same bytes."};
inline constexpr Guess kWrongPartition{{kMapTask},
                                       "PartitionOf() needs the job's number of reduce tasks."};
inline constexpr Guess kWrongFiles{
    {kReduceTask, kMapTask},
    "A reduce task reads its partition from exactly one attempt at each map task."};
inline constexpr Guess kSharedName{
    {kMapTask}, "Each pair of a map task and a partition needs a name of its own."};
inline constexpr Guess kWrongValues{{kReduceTask},
                                    "It must collect all values of a key, including equal ones."};
inline constexpr Guess kWrongOutput{{kReduceTask}};
inline constexpr Guess kPartialFile{{kWriting, kMapTask},
                                    "Each attempt needs a name of its own, and only a whole file "
                                    "may get the name that readers use."};
inline constexpr Guess kPartialOutput{
    {kWriting, kReduceTask},
    "Each attempt needs a name of its own, and only a whole file may get the final name."};

}  // namespace tests::mapreduce_guesses

#endif  // RAFTLAB_TESTS_MAPREDUCE_GUESSES_H_
