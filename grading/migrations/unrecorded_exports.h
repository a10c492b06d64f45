// Part of Raftlab, under the MIT License (see LICENSE).
//
// Releases up to 0.22.0 kept no record of their exports, which could have any score of a student's reports.

#ifndef RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_EXPORTS_H_
#define RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_EXPORTS_H_

#include <map>
#include <string>

#include "grading/model/grade.h"
#include "grading/reports/export_record.h"

namespace grading {

// The scores in the histories of the stages, and the last score of each assignment. They are percentages,
// because the maxima are unknown.
ExportRecord RecordOfEarlierScores(const std::map<std::string, Grade>& reports);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_EXPORTS_H_
