// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the results and their receipts in the documents of earlier formats. A result is a Grade with one stage
// (term/result_document.h).

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_

#include <vector>

#include "runner/results/grade.h"

namespace grading {

// Up to format 5, a result had no receipts. Up to format 7, a receipt names only one of the stages that were
// graded together; the others show in the results that have the same receipt. REQUIRES: all results are of one
// submission, and have one origin.
void RestoreReceipts(std::vector<Grade>* results);

// Up to format 3, a student's report was the only home of the results. Returns them without late
// days and adjustments. Empty for a later report, whose results are in received/.
std::vector<Grade> ResultsInside(const Grade& report);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_
