// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/roster.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/students/titles.h"
#include "grading/tables/numbers.h"
#include "grading/tables/patterns.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

TableForm RosterForm() {
  const PlatformTitles& known = KnownTitles();
  return {.columns = {known.submission, known.name, known.first_name, known.last_name, known.id,
                      known.student_number, known.login, known.section, known.email, known.github},
          .wanted =
              "the gradebook that Canvas, Moodle or Gradescope exports, or columns as in "
              "student,email,submission"};
}

// The column whose cells are all addresses, for a title in an unknown language.
ColumnNumber ColumnOfAddresses(const Table& table, ColumnNumber login) {
  for (size_t i = 0; i < table.titles.size() && !table.rows.empty(); ++i) {
    const auto is_address = [&](const TableRow& row) {
      return row.cells[i].find('@') != std::string::npos &&
             row.cells[i].find(' ') == std::string::npos;
    };
    if (i != login && std::ranges::all_of(table.rows, is_address)) return i;
  }
  return std::nullopt;
}

// Does the platform compute this column, or is it only about another column?
bool TakesNoPoints(const std::string& title) {
  constexpr char kComputed[] =
      R"((current|final|override) (score|points|grade|status)( \(.*\))?$)"
      R"(| - (max points|submission time|lateness)|\((feedback|percentage|letter|prozent)\)$)";
  constexpr size_t kLongest = 1000;
  return title.empty() || title.size() > kLongest || !FindMatch(kComputed, Folded(title)).empty();
}

// Gradescope has the maximum in a column of its own, and Brightspace in the title. 0 if unknown.
double MaximumOf(const Table& table, size_t column) {
  constexpr char kInTitle[] = R"(MaxPoints:([\d.]+))";
  const std::string& title = table.titles[column];
  if (const MatchGroups parts = FindMatch(kInTitle, title); !parts.empty()) {
    return ParseNumber(parts[1]).value_or(0);
  }
  const ColumnNumber maxima = table.Find({title + " - Max Points"});
  for (const TableRow& row : table.rows) {
    if (const auto points = ParseNumber(row[maxima])) return std::max(0.0, *points);
  }
  return 0;
}

// Some programs save the whole number 4001 as 4001.0.
std::string WithoutDecimals(const std::string& id) {
  const size_t mark = id.find_first_not_of("0123456789");
  const bool has_only_zeros = mark > 0 && mark != id.npos && (id[mark] == '.' || id[mark] == ',') &&
                              (id.substr(mark + 1) == "0" || id.substr(mark + 1) == "00");
  return has_only_zeros ? id.substr(0, mark) : id;
}

// Has somebody added the row in a spreadsheet, for a sum or for the units? Its cells about the student then have only
// labels and counts.
bool IsSumOrUnits(const Student& row) {
  constexpr size_t kLongest = 40;
  constexpr char kLabel[] =
      R"((grand |class )?(totals?|sum|mean|average|median|count|summe|gesamt):?|\d+ students)"
      R"(|units?:?|text|string|number|integer|points|pts|%|[(\[].*[)\]])";
  bool has_label = false;
  for (const std::string* cell :
       {&row.email, &row.sis_login_id, &row.student, &row.submission, &row.id, &row.sis_user_id}) {
    // A count has at most three digits, and a student's number has more.
    if (cell->empty() || (cell->size() <= 3 && ParseNumber(*cell))) continue;
    if (cell->size() > kLongest || MatchWhole(kLabel, Folded(*cell)).empty()) return false;
    has_label = true;
  }
  return has_label;
}

class RosterReader {
 public:
  RosterReader(const Table& table, Remarks* remarks)
      : table_(table), students_(table), role_(table.Find(KnownTitles().role)), remarks_(remarks) {
    for (size_t i = 0; i < table.titles.size(); ++i) {
      if (students_.Has(i) || TakesNoPoints(table.titles[i])) continue;
      assignments_.push_back(i);
      roster_.columns.push_back({.title = table.titles[i], .possible = MaximumOf(table, i)});
      // Moodle has "Lab 2A (Real)" and "Lab 2A (Feedback)".
      const std::string& title = table.titles[i];
      comments_.push_back(table.Find({title.substr(0, title.rfind(" (")) + " (Feedback)"}));
    }
  }

  absl::StatusOr<Roster> Read() {
    if (table_.titles.empty()) {
      return absl::InvalidArgumentError(table_.name + " is empty: export the gradebook again.");
    }
    if (!students_.HasAnyId()) return LacksColumn(table_, "Email address", RosterForm());
    for (const TableRow& row : table_.rows) {
      Student student = students_.StudentIn(row);
      const auto is_maximum = [](const std::string& cell) {
        return cell.size() < 40 && KeyOf(cell) == "pointspossible";
      };
      if (roster_.students.empty() && std::ranges::any_of(row.cells, is_maximum)) {
        RETURN_IF_ERROR(ReadMaxima(row));
      } else if (IsStaff(row)) {
        LeaveOut(row, absl::StrCat("the role of ", Quoted(student.student), " is ", row[role_]),
                 Remark::Printing::kNever);
      } else if (IsSumOrUnits(student)) {
        LeaveOut(row, absl::StrCat(Quoted(absl::StrJoin(row.cells, ",")), " is not a student"),
                 Remark::Printing::kOnce);
      } else if (student != Student{.student = student.student, .section = student.section}) {
        Add(row, std::move(student));
      } else if (!SaysHowCanvasPosts(row)) {
        LeaveOut(
            row,
            absl::StrCat(Quoted(absl::StrJoin(row.cells, ",")), " has no id, login or address"),
            Remark::Printing::kOnce);
      }
    }
    const auto has_name = [](const Student& it) { return !(it.student + it.submission).empty(); };
    if (!roster_.students.empty() && std::ranges::none_of(roster_.students, has_name)) {
      remarks_->push_back(PrintedOnce(table_.name +
                                      R"( has no columns "First name" and "Last name", so a name )"
                                      "alone does not identify a student."));
    }
    return std::move(roster_);
  }

 private:
  bool IsStaff(const TableRow& row) const {
    const std::set<std::string> staff = {"instructor", "ta", "hta", "reader", "teacher"};
    return role_ && staff.contains(KeyOf(row[role_]));
  }

  bool SaysHowCanvasPosts(const TableRow& row) const {
    return roster_.students.empty() && row.cells[0].empty();
  }

  void LeaveOut(const TableRow& row, const std::string& why, Remark::Printing printing) {
    remarks_->push_back(
        {absl::StrCat(table_.PlaceOf(row), " is not used, because ", why, "."), {}, printing});
  }

  absl::Status ReadMaxima(const TableRow& row) {
    for (size_t i = 0; i < assignments_.size(); ++i) {
      const std::string& cell = row.cells[assignments_[i]];
      const std::optional<double> points = ParseNumber(cell);
      if (!points && cell.find_first_of("0123456789") != cell.npos) {
        return absl::InvalidArgumentError(
            absl::StrCat(table_.PlaceOf(row), ": the maximum ", Quoted(cell), " of ",
                         Quoted(roster_.columns[i].title),
                         " is not a clear number; use a form such as 1000 or 12.5."));
      }
      roster_.columns[i].possible = std::max(0.0, points.value_or(0));
    }
    return absl::OkStatus();
  }

  // A student may have several rows: one for each section, or one for each submission.
  void Add(const TableRow& row, Student student) {
    const std::vector<std::string> ids = {student.id, student.sis_user_id, student.sis_login_id,
                                          student.email};
    const bool has_id = !absl::StrJoin(ids, "").empty();
    const std::string key = Folded(absl::StrCat(student.student, "\n", absl::StrJoin(ids, "\n"),
                                                "\n", has_id ? "" : student.submission));
    const auto [known, is_new] = places_.emplace(key, roster_.students.size());
    if (is_new) {
      for (size_t i = 0; i < assignments_.size(); ++i) {
        roster_.columns[i].cells.push_back(row.cells[assignments_[i]]);
        roster_.columns[i].comments.push_back(comments_[i] ? row.saved[*comments_[i]] : "");
      }
      return roster_.students.push_back(std::move(student));
    }
    Student& first = roster_.students[known->second];
    if (student.submission.empty() || student.submission == first.submission) {
      return LeaveOut(row, absl::StrCat(Quoted(student.student), " is listed twice"),
                      Remark::Printing::kNever);
    }
    absl::StrAppend(&first.submission, first.submission.empty() ? "" : ";", student.submission);
  }

  const Table& table_;
  const StudentColumns students_;
  const ColumnNumber role_;
  Remarks* remarks_;
  std::vector<size_t> assignments_;       // the table's column for each of roster_.columns
  std::vector<ColumnNumber> comments_;    // the same, for their comments
  std::map<std::string, size_t> places_;  // in roster_.students, by name and ids
  Roster roster_;
};

absl::StatusOr<Roster> RosterIn(const absl::StatusOr<Table>& table, Remarks* remarks) {
  if (!table.ok()) return table.status();
  remarks->insert(remarks->end(), table->remarks.begin(), table->remarks.end());
  return RosterReader(*table, remarks).Read();
}

}  // namespace

StudentColumns::StudentColumns(const Table& table) {
  const PlatformTitles& known = KnownTitles();
  submission_ = table.Find(known.submission);
  name_ = table.Find(known.name);
  first_name_ = table.Find(known.first_name);
  last_name_ = table.Find(known.last_name);
  if (name_ == first_name_ && last_name_) name_.reset();  // "Nome" is a first or a whole name
  if (first_name_ && !last_name_ && name_ != first_name_) std::swap(name_, last_name_);
  id_ = table.Find(known.id);
  number_ = table.Find(known.student_number);
  login_ = table.Find(known.login);
  section_ = table.Find(known.section);
  email_ = table.Find(known.email);
  github_ = table.Find(known.github);
  // In a roster of GitHub Classroom, the identifier is any text that the instructor has chosen.
  if (github_ && id_ == table.Find({"Identifier"})) std::swap(id_, free_id_);
  if (!email_) email_ = ColumnOfAddresses(table, login_);
}

Student StudentColumns::StudentIn(const TableRow& row) const {
  std::string name = row[name_];
  if (name.empty()) {
    const std::string first = row[first_name_], last = row[last_name_];
    name = absl::StrCat(last, first.empty() || last.empty() ? "" : ", ", first);
  }
  Student student = {.submission = row[submission_],
                     .student = name,
                     .id = WithoutDecimals(row[id_]),
                     .sis_user_id = WithoutDecimals(row[number_]),
                     .sis_login_id = row[login_],
                     .section = row[section_],
                     .email = row[email_]};
  if (const std::string account = row[github_]; !account.empty()) {
    absl::StrAppend(&student.submission, student.submission.empty() ? "" : ";", account);
  }
  const std::string id = row[free_id_];
  if (id.find('@') != id.npos) {
    student.email = id;
  } else if (id.find_first_of(", ") != id.npos) {
    student.student = id;
  } else if (!id.empty()) {
    (absl::ascii_isdigit(id[0]) ? student.sis_user_id : student.sis_login_id) = id;
  }
  return student;
}

bool StudentColumns::Has(size_t column) const {
  const std::set<ColumnNumber> all = {submission_, name_,   first_name_, last_name_,
                                      id_,         number_, login_,      section_,
                                      email_,      github_, free_id_};
  return all.contains(column);
}

bool StudentColumns::HasAnyId() const {
  return submission_ || id_ || number_ || login_ || email_ || github_;
}

absl::StatusOr<Roster> ParseRoster(std::string_view bytes, const std::string& name,
                                   Remarks* remarks) {
  return RosterIn(ParseTable(bytes, name, RosterForm()), remarks);
}

// Canvas gives it a login, but no number in the institution's records.
bool IsTestStudent(const Student& student) {
  return student.student == "Student, Test" && !student.id.empty() && student.sis_user_id.empty();
}

absl::StatusOr<Roster> ReadRoster(const std::string& path, Remarks* remarks) {
  return RosterIn(ReadTable(path, RosterForm()), remarks);
}

}  // namespace grading
