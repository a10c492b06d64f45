// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the Acquire or Release that went wrong, from the writes to the lock's key.

#ifndef RAFTLAB_TESTS_KVSERVER_LOCK_MISTAKE_H_
#define RAFTLAB_TESTS_KVSERVER_LOCK_MISTAKE_H_

#include <string>

#include "sim/failure.h"
#include "tests/kvserver/call_log.h"

namespace tests {

// The last Acquire of `client` has returned, although `holder` has not released `lock`.
sim::Diagnosis DiagnoseTwoHolders(const CallLog& log, const std::string& lock, int holder,
                                  int client);
// The client's last operation is an Acquire or a Release that keeps calling, and does not return.
sim::Diagnosis DiagnoseEndlessLock(const CallLog& log, int client);
// The test waits in vain for a Put of the last operation.
sim::Diagnosis DiagnoseMissingPut(const CallLog& log);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_LOCK_MISTAKE_H_
