// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the side that has caused a wrong result in lab 1. The calls lie between clerk and server, so
// each side is checked against the calls alone.

#ifndef RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_
#define RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_

#include <optional>

#include "absl/time/time.h"
#include "sim/failure.h"
#include "tests/kvserver/call_log.h"

namespace tests {

// The first answer of the server that does not fit its earlier answers.
std::optional<sim::Diagnosis> FindMistakeOfServer(const CallLog& log);
// The first Get or Put of a clerk that does not fit its calls.
std::optional<sim::Diagnosis> FindMistakeOfClerk(const CallLog& log);
// Finds the side that takes most of the time `each` of an operation.
sim::Diagnosis DiagnoseSlowPuts(const CallLog& log, absl::Duration each);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_
