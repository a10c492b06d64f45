// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses what the report of a failed Raft says about the student's variables. Unfinished code has several bugs,
// so a wrong write (wrong_write.h) counts as evidence only if the violated rule depends on its variable and its
// server, and if its damage has lasted. Any other is labelled as a separate mistake.
//
// The picture gets this row (report/viewer/real_logs.js):
//
//   wrong_write  machine, time in ns, last line before it, sentence, place

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_INSPECTOR_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_INSPECTOR_H_

#include "tests/oracles/diagnosis/wrong_write.h"

namespace tests::diagnosis::writes {

// A cluster of Raft servers calls this when it begins.
void InspectVariables(ClusterKind kind);

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_INSPECTOR_H_
