// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a student's last report means if an earlier release has written it.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_REPORTS_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_REPORTS_H_

#include <string>
#include <vector>

#include "grading/gradebook/semester.h"

namespace grading {

// Up to format 7, a report had no cells of assignments.
bool PredatesCells(const Grade& report);

// Has the stage counted as 0 in this total of a report without cells? "" stands for the total of all labs.
bool HasCountedAsZero(const Grade& before, const std::string& stage, const std::string& lab,
                      const ClassGrades& of_class);

// The conversion of an old folder may question a grade that was final.
void AddNewLooks(const Grade& before, const Grade& now, std::vector<GradebookChange>* lines);

// Up to 0.15.0, only the student's report kept the maximum of a row that states none.
void RecallMaxima(const std::vector<MarkRow>& rows, const Grade& last_report, Ledger* ledger);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_REPORTS_H_
