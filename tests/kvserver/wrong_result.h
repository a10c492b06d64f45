// Part of Raftlab, under the MIT License (see LICENSE).
//
// For instructors' tests of release 0.7. New tests call KvService::Fail without a diagnosis.

#ifndef RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_
#define RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_

#include "absl/time/time.h"
#include "tests/cluster/call_diagnosis.h"

namespace tests {

// Always returns an empty diagnosis, so the report takes the guess of the rule.
inline sim::Diagnosis DiagnoseSlowPuts(const CallJournal& /*log*/, absl::Duration /*each*/) {
  return {};
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_WRONG_RESULT_H_
