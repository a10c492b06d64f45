// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows the write behind a wrong read through the servers' fields. The statement that made a text
// vanish is often a correct Put, so its event is shown with the entry that it executed.

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_WRONG_RESULT_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_WRONG_RESULT_H_

#include <optional>
#include <string>
#include <vector>

#include "tests/cluster/call_diagnosis.h"
#include "tests/kvraft/diagnosis/field_history.h"

namespace tests::service {

// A read that contradicts a write: its result lacks the write's text, or has it twice.
struct WrongResult {
  ClientWork read;
  ClientWork write;
  std::vector<ClientWork> all_writes;          // that the failure names
  const CallJournal::Entry* answer = nullptr;  // to the read
};

// Leaves `answer` to the caller.
std::optional<WrongResult> FindContradiction(const std::vector<ClientWork>& work);

// The same with the answer. If a clerk has returned without a server's success, the diagnosis blames the
// clerk instead, and there is no result.
std::optional<WrongResult> FindWrongResult(const CallJournal& calls,
                                           const std::vector<ClientWork>& work,
                                           sim::Diagnosis* diagnosis);

// The first change that stores the write's text in a table, or null.
const Change* FirstExecutionOf(const FieldHistory& history, const ClientWork& write);

// Says whether the answering server held the right value. It may explain the result:
// by a write that was executed twice or never, or by a read that ignored the log or the table.
Finding TraceWrongResult(const FieldHistory& history, const WrongResult& wrong);

// Names the last entry up to `until` after which this group no longer had the write's text.
void AddLoss(const FieldHistory& history, const ClientWork& write, const std::string& group,
             Nanos until, Finding* finding);

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_WRONG_RESULT_H_
