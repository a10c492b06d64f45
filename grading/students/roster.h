// Part of Raftlab, under the MIT License (see LICENSE).
//
// The students of a course: the export of the platform's gradebook, or a table made by hand.

#ifndef RAFTLAB_GRADING_STUDENTS_ROSTER_H_
#define RAFTLAB_GRADING_STUDENTS_ROSTER_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/tables/table.h"

namespace grading {

// Reads a gradebook of Canvas, Moodle or Gradescope as it was exported, or a table with some of the
// columns submission, student, id, sis_user_id, sis_login_id, section, email. Each row that is no
// student gets a remark. `name` is the file's, for sentences.
absl::StatusOr<Roster> ParseRoster(std::string_view bytes, const std::string& name,
                                   Remarks* remarks);
absl::StatusOr<Roster> ReadRoster(const std::string& path, Remarks* remarks);

// Is this the account with which instructors try Canvas as a student?
bool IsTestStudent(const Student& student);

// Reads students from the rows of a table.
class StudentColumns {
 public:
  explicit StudentColumns(const Table& table);

  Student StudentIn(const TableRow& row) const;
  bool Has(size_t column) const;
  bool HasAnyId() const;  // a column that tells students apart better than their names do

 private:
  ColumnNumber submission_, name_, first_name_, last_name_, id_, number_, login_, section_, email_;
  ColumnNumber github_, free_id_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_ROSTER_H_
