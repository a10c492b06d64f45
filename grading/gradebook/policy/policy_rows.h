// Part of Raftlab, under the MIT License (see LICENSE).
//
// The two tables that people write into the folder of the grades: adjustments.csv and
// deadlines.csv. They may change during a semester. Then the points are counted again, without a test.
// docs/deadlines.md has their formats. The dates and the late policy of course.toml become rules, too.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_POLICY_ROWS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_POLICY_ROWS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/gradebook/policy/free_days_order.h"
#include "grading/gradebook/store/stored_result.h"
#include "grading/tables/table.h"
#include "grading/tables/text.h"
#include "runner/catalog.h"

namespace grading {

// One row of a table.
struct PolicyRow {
  enum class Kind {
    kDeadline,
    kHandedIn,
    kPercentADay,
    kFreeDays,
    // Adjustments:
    kAdd,
    kAddPercent,
    kSet,
    kAccept,
    // Stored decisions have the numbers of the kinds above.
    kLastDay,
    kExcuse,
    kGraceMinutes,
    kFreeDaysOrder,
  };
  // A date for a narrower scope is an exception from that for a wider one.
  enum class Scope { kClass, kSection, kStudents };

  // Why the row may not mean what its author thought, with the clear forms. Students see `text` in
  // their reports, so only `remark` names anybody.
  struct Unclear {
    std::string text;
    std::string remark;
  };

  // Why the row applies to nobody, and the persons whom its name resembles or matches.
  struct Unmatched {
    std::string why;
    std::vector<size_t> persons;
    bool is_ambiguous = false;
  };

  Kind kind = Kind::kAdd;
  std::string place;  // "deadlines.csv, row 3"
  std::string who;    // as written; empty for everybody
  std::string stage;  // empty for the rules of the whole semester
  // All stages that the row names, as in "2A+2B". Each of them has a rule of its own.
  std::vector<std::string> stages_of_row;
  double number = 0;
  int64_t time = 0;  // Unix time; a deadline's last second
  absl::TimeZone zone;
  std::optional<FreeDaysOrder> order;  // only of kFreeDaysOrder
  std::string comment;
  // The digests of the files that a decision was made for, or their beginnings: from the column
  // "files", or else from the store. Empty for a new row.
  std::vector<std::string> files;
  int copies = 0;  // of this row before it; a row that is written again is a new decision
  bool is_of_course = false;  // it comes from course.toml
  bool is_total = false;      // "total of Raft": it adjusts the whole assignment, with its marks
  bool admits_files =
      false;  // "ok DIGEST": these files may count, although they resemble our solution
  std::vector<Unclear> unclear;
  std::string flag_if_late;  // the same, for a row that can be wrong only for late work
  // PolicyRowsOfPeople() sets these.
  Scope scope = Scope::kClass;
  size_t reach = 0;  // the number of students that it applies to
  bool names_one_alone = false;
  std::optional<Unmatched> unmatched;

  bool is_adjustment() const { return kind >= Kind::kAdd && kind <= Kind::kAccept; }
  bool changes_points() const { return is_adjustment() && kind != Kind::kAccept; }
  bool is_review() const { return kind == Kind::kSet || kind == Kind::kAccept; }
  // Does it say when work is late, or what that costs?
  bool is_about_lateness() const {
    return !is_adjustment() && kind != Kind::kHandedIn && kind != Kind::kExcuse;
  }
  // Is it a deadline of the class that makes several stages one assignment?
  bool joins_stages() const {
    return kind == Kind::kDeadline && who.empty() && stages_of_row.size() > 1;
  }
  // Is it about the files of some students? A row for everybody is not.
  bool is_decision() const { return !who.empty() && (is_adjustment() || kind == Kind::kHandedIn); }
  // Does `files` name those of this result? A null `result` means that nothing was handed in.
  bool IsAbout(const StoredResult* result) const;
  // The row's meaning as a text, which does not change with its place or the table's form.
  std::string Key() const;
  // A remark that concerns the row's stages.
  Remark RemarkOnIt(const std::string& text) const;
  // The remark about a row without effect.
  Remark NotUsed(const std::string& why) const;
};

// The word for the files of a result in PolicyRow::files.
std::string FilesWord(const StoredResult* result);

// Is this "none", or a long enough prefix of a digest?
bool IsFilesWord(const std::string& word);

// The titles of the column that names a student.
Titles WhoTitles();

// Reads a table of the folder, which may be absent. It must have the first `needed` columns of the
// form. A column that matters is never ignored because of a misspelt title.
absl::StatusOr<Table> ReadPolicyTable(const std::string& path, const TableForm& form, size_t needed,
                                      Remarks* remarks);

// Is the next cell only the decimals of the number before it, as in -2,5?
bool IsSplitNumber(const Table& table, const std::string& next_cell);

absl::Status WrongRow(const Table& table, const TableRow& row, const std::string& why);
// A title may stand above the header, but a valid row there would be lost.
absl::Status AboveHeader(const Table& table, const TableRow& row);

// Reads one stage, several as in "2A+2B", or the name of an assignment. The stages get the order of
// the catalog.
absl::StatusOr<std::vector<std::string>> ParseStages(const Catalog& catalog,
                                                     const std::string& text);

// Reads the optional column "files".
absl::Status ParseFiles(const Table& table, const TableRow& row, PolicyRow* rule);

// Adds a rule for each stage that the row names, or one rule if it is about the whole semester.
void AddPolicyRows(PolicyRow rule, std::vector<PolicyRow>* rules);

// Returns the course's rules, and then those of the tables in `out_dir` that are there. An error
// names the row and the way out.
absl::StatusOr<std::vector<PolicyRow>> ReadPolicyRows(const Catalog& catalog,
                                                      const std::string& out_dir, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_POLICY_ROWS_H_
