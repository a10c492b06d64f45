// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grades of a class, counted from the stored results (store.h), the roster and the rules.
// Every command counts them anew, so a change to one of the tables runs no test.

#ifndef RAFTLAB_GRADING_GRADEBOOK_SEMESTER_H_
#define RAFTLAB_GRADING_GRADEBOOK_SEMESTER_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/clock.h"
#include "grading/gradebook/choice.h"
#include "grading/gradebook/marks/mark_sheets.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/store.h"
#include "grading/gradebook/student_grade.h"
#include "grading/gradebook/team_links.h"
#include "grading/model/grade.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/exports/columns.h"
#include "grading/reports/graded_source.h"
#include "grading/reports/secret_seeds.h"
#include "runner/catalog.h"

namespace grading {

// The tables that people have written or exported.
struct SemesterTables {
  Roster roster;
  std::vector<Student> other_rows;  // of roster.csv, if the command names another roster
  std::vector<PolicyRow> rules;
  std::vector<MarkRow> marks;
  Remarks remarks;
};

// Reads the tables in `out_dir`. `roster` is the path of another roster, or empty.
absl::StatusOr<SemesterTables> ReadTables(const Catalog& catalog, const std::string& out_dir,
                                          const std::string& roster);

// A value that differs from the one that was last written.
struct GradebookChange {
  std::string title;    // of the column: "2A", "lab 2"
  std::string text;     // "from 100 to 50 (2B is missing)"
  bool is_sum = false;  // an assignment, a lab or the total, which follow from stages and marks
  // Of work that counted for nothing so far, or of a total that only includes such work.
  bool is_first_score = false;
};

struct Semester {
  ClassGrades grades;  // complete, with all remarks
  // The positions in `grades.grades` of each submission's students, by the submission's name.
  std::map<std::string, std::vector<size_t>> students_of;
  Decisions decisions;  // those of the store, and the new ones
  std::set<NeededCommit> commits;
  std::map<std::string, std::vector<GradebookChange>> changes;  // by the student's name
  Remarks remarks;                                              // `grades` has their texts
  std::set<std::string> earlier_remarks;  // that an earlier command has printed
  TeamLinks team_links;
  // By student, the versions that need marks because they can still count.
  std::map<std::string, std::vector<WorkVersion>> rivals;
  FreeDaysOrder free_days_order = kDefaultFreeDaysOrder;  // that these grades were counted in
  SecretSeeds secret_seeds;
  ReferenceCopies copies;  // a command adds them (../reference_copies.h)
};

void AddRemarks(const Remarks& more, Semester* semester);

// The remarks that a command about these stages prints, each once. Empty `stages` stand for all.
std::vector<std::string> NoticesOf(const Semester& semester,
                                   const std::vector<std::string>& stages);

// Before a command about these stages writes the grades: the notices about others stay to be printed.
void PostponeOtherNotices(const std::vector<std::string>& stages, Semester* semester);

// `grade` lists the new scores anyway, so its changes omit them.
enum class FirstScores { kListed, kOmitted };

// The changes under a title, for the terminal. A student's sums share one line. Empty if there are none.
std::string ChangesText(const Semester& semester, FirstScores first_scores = FirstScores::kListed);

// The order of free days that produced the stored gradebook.
FreeDaysOrder KeptOrder(const Catalog& catalog, const SemesterTables& tables, const Store& store);

// `now` decides whether absent work is missing or not yet due. The points of a stage never depend on it.
Semester CountSemester(const Catalog& catalog, const SemesterTables& tables, const Store& store,
                       absl::Time now = absl::Now());

// Writes the files of each student and of the class. Removes the folders in submissions/ that are no
// longer any student's. If the columns of the gradebook are unclear, the grades get a remark.
// REQUIRES: ConvertStore() has run.
absl::Status WriteSemester(Semester* semester, const Store& store, ExportRecord record,
                           const std::string& out_dir, const ColumnWishes& wishes,
                           const Skeletons& skeletons = {});

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_SEMESTER_H_
