// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/gradebook_csv.h"

#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/students/owners.h"

namespace grading {
namespace {

void AddPlainCell(const AssignmentCell& cell, CsvRow* row) {
  if (cell.standing == Standing::kExcused) {
    row->Text(kExcusedCell);
  } else {
    row->Points(PointsOfCell(cell));
  }
}

// The labs of the requested stages, each once.
std::vector<std::string> LabsOf(const ClassGrades& grades) {
  std::vector<std::string> labs;
  for (const Stage& stage : grades.all_stages) {
    const bool asked = std::ranges::find(grades.stages, stage.name) != grades.stages.end();
    if (asked && (labs.empty() || labs.back() != stage.lab)) labs.push_back(stage.lab);
  }
  return labs;
}

std::optional<double> LabCell(const Grade& grade, const std::string& lab) {
  const auto score = std::ranges::find(grade.sheet.labs, lab, &LabScore::lab);
  return score == grade.sheet.labs.end() ? std::nullopt : std::optional(score->percent);
}

// The assignments with points that the columns of the stages do not show under their own names.
std::vector<Assignment> FurtherAssignments(const ClassGrades& grades) {
  std::vector<Assignment> further = grades.assignments;
  std::erase_if(further, [&](const Assignment& it) {
    const bool is_only_its_stage =
        it.name == it.stages.front() && PartsOf(grades.markings, it.name).empty();
    return is_only_its_stage || !HasBegun(grades, it);
  });
  return further;
}

// The parts of these assignments that are marked by hand, each after the name of its assignment.
using PartNames = std::vector<std::pair<std::string, std::string>>;
PartNames NamesOfParts(const ClassGrades& grades, const std::vector<Assignment>& assignments) {
  PartNames names;
  for (const Assignment& assignment : assignments) {
    for (const MarkedPart& part : PartsOf(grades.markings, assignment.name))
      names.emplace_back(assignment.name, part.name);
  }
  return names;
}

// A class without such parts has none of these columns.
void AddMarkCells(const Grade& grade, const PartNames& parts, CsvRow* row) {
  for (const auto& [assignment, part] : parts) {
    const MarkedWork* const work = WorkOf(grade, assignment);
    const HandMark* const mark = work == nullptr ? nullptr : MarkOf(*work, part);
    const bool is_marked = mark != nullptr && mark->is_marked;
    row->Points(is_marked ? std::optional(EarnedPoints(*work, *mark)) : std::nullopt);
  }
  if (!parts.empty()) row->Text(absl::StrJoin(UnmarkedParts(grade), "; "));
}

// A student without any id gets the submission's name as login, which is often right.
Student ForImport(const Grade& grade) {
  Student student = grade.student;
  student.student = NameOf(grade);
  if (!ParticipantNumber(student.id).empty()) student.id.clear();
  if (!grade.in_roster && student.id.empty() && student.sis_user_id.empty() &&
      student.sis_login_id.empty() && student.email.empty()) {
    student.sis_login_id = grade.submission;
  }
  return student;
}

}  // namespace

std::string PlainCsv(const ClassGrades& grades) {
  std::vector<std::string> header = {"submission", "status"};
  for (const std::string& stage : grades.stages) header.push_back(stage);
  for (const std::string& lab : LabsOf(grades)) header.push_back("lab " + lab);
  header.insert(header.end(), {"total", "errors", "warnings", "digest"});
  header.insert(header.end(), {"student", "login", "sid", "id", "email", "section", "look"});
  header.insert(header.end(), {"identifier", "missing", "not yet due"});
  const std::vector<Assignment> further = FurtherAssignments(grades);
  for (const Assignment& assignment : further) header.push_back("assignment " + assignment.name);
  const PartNames parts = NamesOfParts(grades, further);
  for (const auto& [assignment, part] : parts) header.push_back(TitleOfPart(assignment, part));
  if (!parts.empty()) header.push_back(StandingName(Standing::kNotMarked));
  std::string text = CsvHeader(header);
  for (const Grade& grade : grades.grades) {
    CsvRow row;
    // Scripts compare this column with its released values.
    const std::string status = StatusOf(grade);
    row.Text(grade.submission).Text(status == "needs review" ? "needs a look" : status);
    for (const std::string& stage : grades.stages) {
      AddPlainCell(CellFor(grade, LoneStage(stage)), &row);
    }
    for (const std::string& lab : LabsOf(grades)) row.Points(LabCell(grade, lab));
    row.Points(TotalPercent(grade));
    for (const auto severity : {Finding::Severity::kError, Finding::Severity::kWarning}) {
      row.Points(
          static_cast<double>(std::ranges::count(grade.findings, severity, &Finding::severity)));
    }
    const Student& student = grade.student;
    row.Text(grade.digest).Text(student.student).Text(student.sis_login_id);
    row.Text(student.sis_user_id).Text(student.id).Text(student.email).Text(student.section);
    row.Text(absl::StrJoin(StagesToReview(grade), " ")).Text(grade.identifier);
    for (const Standing standing : {Standing::kMissing, Standing::kNotDue}) {
      row.Text(absl::StrJoin(StagesThatAre(standing, grade), " "));
    }
    for (const Assignment& assignment : further) AddPlainCell(CellFor(grade, assignment), &row);
    AddMarkCells(grade, parts, &row);
    text += row.str();
  }
  return text;
}

std::string CanvasCsv(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                      GradebookExport* state) {
  const ImportTable table = FinalGrades(grades, columns, ImportFormat::kCanvas, state);
  std::vector<std::string> header = {"Student", "ID", "SIS User ID", "SIS Login ID", "Section"};
  CsvRow possible;
  possible.Text("Points Possible").Text("").Text("").Text("").Text("");
  for (const ChosenColumn* it : table.columns) {
    header.push_back(it->column.title);
    possible.Points(it->column.possible);
  }
  std::string text = CsvHeader(header) + possible.str();
  for (const auto& [grade, cells] : table.rows) {
    const Student student = ForImport(*grade);
    CsvRow row;
    row.Text(student.student).Text(student.id).Text(student.sis_user_id);
    row.Text(student.sis_login_id).Text(student.section);
    for (const std::string& cell : cells) row.Verbatim(cell);
    text += row.str();
  }
  return text;
}

std::string MoodleCsv(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                      GradebookExport* state) {
  const ImportTable table = FinalGrades(grades, columns, ImportFormat::kMoodle, state);
  std::vector<std::string> header = {"Username", "Email address"};
  for (const ChosenColumn* it : table.columns) {
    header.insert(header.end(), {it->column.title, it->column.title + " feedback"});
  }
  std::string text = CsvHeader(header);
  const auto is_used = [&](std::string Student::*field) {
    return std::ranges::any_of(grades.grades,
                               [&](const Grade& it) { return !(ForImport(it).*field).empty(); });
  };
  const std::array<std::tuple<std::string Student::*, const char*, bool>, 2> names = {
      {{&Student::sis_login_id, "login", is_used(&Student::sis_login_id)},
       {&Student::email, "address", is_used(&Student::email)}}};
  for (const auto& [grade, cells] : table.rows) {
    const Student student = ForImport(*grade);
    CsvRow row;
    for (const auto& [field, word, used] : names) {
      // Moodle gives a row with an empty name to the student of the row before it.
      const bool is_gap = (student.*field).empty() && used;
      row.Text(is_gap ? "unknown-" + grade->submission : student.*field);
      if (!is_gap) continue;
      state->remarks.push_back(
          absl::StrCat(NameOf(*grade), " has no ", word,
                       ", so Moodle cannot find the students by that column."));
    }
    for (size_t i = 0; i < cells.size(); ++i) {
      row.Verbatim(cells[i]);
      row.Verbatim(CommentFor(*grade, *table.columns[i], ImportFormat::kMoodle, state));
    }
    text += row.str();
  }
  return text;
}

}  // namespace grading
