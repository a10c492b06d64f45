// Part of Raftlab, under the MIT License (see LICENSE).
//
// The bytes in which the process of a run sends its result to its parent.

#ifndef RAFTLAB_REPORT_RESULT_RECORDS_H_
#define RAFTLAB_REPORT_RESULT_RECORDS_H_

#include <functional>
#include <string>
#include <string_view>

#include "report/run.h"
#include "sim/choices.h"
#include "sim/failure.h"

namespace sim {

// Ends the trace of the current world with the failure, and returns all facts about the run.
// `recorded` has the run's choices.
std::string WriteResult(const Failure& failure, const RunOptions& options, const Tape& recorded);

// Also finds the source lines of the backtrace.
RunResult ReadResult(std::string_view bytes);

// Makes the result's misuse its first warning, in place of an earlier one. Does nothing without a misuse.
void PutMisuseFirst(RunResult* result);

}  // namespace sim

#endif  // RAFTLAB_REPORT_RESULT_RECORDS_H_
