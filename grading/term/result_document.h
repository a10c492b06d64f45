// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between stored results and their files. A result is stored in the document of a report
// (reports/grade_json.h) that has one stage.

#ifndef RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_
#define RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_

#include <optional>

#include "grading/term/stored_result.h"
#include "runner/results/grade.h"

namespace grading {

Receipt ReceiptIn(const Arrival& arrival);
Arrival ArrivalFor(const Receipt& receipt);

Grade DocumentOf(const StoredResult& result);

// Reads a document of received/. Nothing if it does not have exactly one stage, with a receipt.
std::optional<StoredResult> ResultIn(const Grade& document);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_
