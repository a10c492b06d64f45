// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between stored results and their files. A result is stored in the document of a report
// (reports/grade_json.h) that has one stage. All that earlier formats mean for a result is converted
// here, so no other file of this folder asks for a format.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_
#define RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_

#include <optional>
#include <vector>

#include "grading/term/stored_result.h"
#include "runner/results/grade.h"

namespace grading {

Receipt ReceiptIn(const Arrival& arrival);
Arrival ArrivalFor(const Receipt& receipt);

Grade DocumentOf(const StoredResult& result);

// Reads a document of received/. Nothing if it does not have exactly one stage.
std::optional<StoredResult> ResultIn(const Grade& document);

// Up to format 7, a receipt names only one of the stages that were graded together. The others show
// in the results that have the same receipt. REQUIRES: all results are of one submission.
void RestoreStagesOfReceipts(std::vector<StoredResult>* results);

// Up to format 3, a student's report was the only home of the results. Returns them without late
// days and adjustments. Empty for a later report, whose results are in received/.
std::vector<StoredResult> ResultsInside(const Grade& report);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_RESULT_DOCUMENT_H_
