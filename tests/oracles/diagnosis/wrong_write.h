// Part of Raftlab, under the MIT License (see LICENSE).
//
// Names the first write that has put a variable of Figure 2 into a state that no correct server has. It needs no
// annotation, because binding.h finds the fields. There are five rules:
//
//   1. A vote that a message has shown stays for the rest of its term.
//   2. A server becomes leader only with the votes of a majority in its term.
//   3. An entry leaves its index only for a conflict with a request, or for a snapshot.
//   4. The term of the snapshot is that of its last entry.
//   5. An acknowledged entry is still there after a restart.
//
// A finding changes no verdict. But it must be true of each design, so the rules are silent in each doubt. Many
// further rules would accuse correct code: a new one must be silent on all variants and drawn designs.
//
// The picture gets these rows (viewer/real_logs.js):
//
//   real_log     machine, time in ns, last line before it, last index of the snapshot or -1 for "unknown from
//                here on", and the entries as [term, number of entries]
//   wrong_write  machine, time in ns, last line before it, sentence, place
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_

#include <span>

#include "sim/world/recorded_variables.h"
#include "tests/oracles/diagnosis/field_walk.h"

namespace tests::diagnosis::writes {

struct ClusterKind {
  bool has_service = false;      // of a later lab; only its picture gets the real logs
  bool changes_members = false;  // then the judge does not know a server's idea of a majority
};

// A cluster of Raft servers calls this when it begins.
void InspectVariables(ClusterKind kind);

// `recording` may be null.
sim::variables::Inspection FindWrongWrite(std::span<const Write> writes,
                                          std::span<const Event> events, ClusterKind kind,
                                          viewer::Recording* recording);

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_
