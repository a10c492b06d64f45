// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the evidence that every lab gets from the recorded variables: the origin of a value after a
// crash (value_origin.h), the history of an object (object_history.h), or the last distinct steps
// (last_steps.h). A lab only names the servers and the object, in its sim::Diagnosis.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_
#define RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/failure.h"
#include "sim/report_section.h"
#include "sim/variable_recorder.h"
#include "sim/world/value_origin.h"

namespace sim::variables {

// The failure that evidence is collected for. The default stands for none.
struct Incident {
  std::string_view rule = {};  // its id
  NodeId accused = kJudge;     // kJudge if no machine is
  bool has_stopped = false;    // the accused machine has not finished its last step
  std::optional<BadIndex> bad_index = {};
  Verdict verdict = Verdict::kPass;
  Diagnosis diagnosis = {};
};

// Adds to the sections that the lab's own inspector has found. Returns the place of the write that has
// supplied a bad value, or "" in doubt. REQUIRES: the recorder has finished.
std::string AddEvidenceOfWrites(Recorder& recorder, const Incident& incident,
                                VariableEvidence* evidence);

// A test that starts over with empty disks calls this with the last line of its log.
void ForgetEarlierWrites(int64_t line);

// Two lines of a report: the machine, the time, the cause and `what`; then the student's statement.
Lines WriteLines(const Write& write, const std::string& what);

// "--var log,term --node 1"
std::string TraceOptions(const std::vector<std::string_view>& paths, NodeId node);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_
