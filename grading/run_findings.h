// Part of Raftlab, under the MIT License (see LICENSE).
//
// Findings about the runs of a submission, and limits for their texts.

#ifndef RAFTLAB_GRADING_RUN_FINDINGS_H_
#define RAFTLAB_GRADING_RUN_FINDINGS_H_

#include <vector>

#include "grading/model/grade.h"

namespace grading {

// Adds the notes of the runs and the refused system calls, each one once.
void AddRemarks(const Results& results, std::vector<Finding>* findings);

// Reports open points, and every framework fault: a submission may cause faults to avoid failures.
// A stage that has lost most of its points after a refused system call needs a review.
void AddOpenPoints(const ScoreSheet& sheet, const Results& results, std::vector<Finding>* findings);

// Limits the texts in a grade, because a submission may print any amount. Each test keeps only the
// reports of its first failure and its first framework fault.
void BoundTexts(Results* results);

}  // namespace grading

#endif  // RAFTLAB_GRADING_RUN_FINDINGS_H_
