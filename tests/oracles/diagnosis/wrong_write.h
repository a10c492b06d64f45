// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the writes that have put a variable of Figure 2 into a state that no correct server has. It needs no
// annotation, because binding.h finds the fields. There are six rules:
//
//   1. A vote that a message has shown stays for the rest of its term.
//   2. A server becomes leader only with the votes of a majority in its term.
//   3. An entry leaves its index only for a conflict with a request, or for a snapshot.
//   4. The term of the snapshot is that of its last entry.
//   5. The log has the entries that the server acknowledges.
//   6. A restart keeps the term, the vote and the entries that messages have shown, and the snapshot's position.
//
// A finding changes no verdict. But it must be true of each design, so the rules are silent in each doubt. Many
// further rules would accuse correct code: a new one must be silent on all variants and drawn designs.
//
// The picture gets this row (report/viewer/real_logs.js):
//
//   real_log  machine, time in ns, last line before it, last index of the snapshot or -1 for "unknown from
//             here on", and the entries as [term, number of entries]

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_

#include <string>
#include <vector>

#include "report/viewer/recording.h"
#include "tests/oracles/diagnosis/binding.h"
#include "tests/oracles/diagnosis/field_walk.h"

namespace tests::diagnosis::writes {

struct ClusterKind {
  bool has_service = false;      // of a later lab; only its picture gets the real logs
  bool changes_members = false;  // then the judge does not know a server's idea of a majority
};

struct WrongWrite {
  enum class Kind : uint8_t { kWrite, kMissingWrite, kRestart };
  Kind kind = Kind::kWrite;
  sim::variables::Context where;  // of a missing write, only the machine and the moment are set
  const Write* write = nullptr;   // of a restart, the write that it has undone, if that is known
  uint64_t call = 0;              // whose reply promises more than the log has
  std::vector<Path> paths;        // the fields that are wrong
  std::string sentence;
  Position entry = {};   // the last one that the log lacks, if any
  bool is_over = false;  // the server has got that entry, left that term, or lost the same again
};

// In the order of time. `recording` may be null.
std::vector<WrongWrite> FindWrongWrites(FieldWalk& walk, const Binding& bound, ClusterKind kind,
                                        viewer::Recording* recording);

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_WRONG_WRITE_H_
