// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/grade_outcome.h"

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "boost/locale/utf.hpp"
#include "grading/reports/class_summary.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

// The number of characters, for columns.
int WidthOf(const std::string& text) {
  return static_cast<int>(
      std::ranges::count_if(text, boost::locale::utf::utf_traits<char>::is_lead));
}

// As in the reports, but with at least one decimal.
std::string PointsWithDecimals(double points) {
  const std::string text = Number(points);
  return text.find('.') == text.npos ? text + ".0" : text;
}

std::string ScoreText(const CellPart& part) {
  if (part.standing == Standing::kExcused) return part.stage + " excused";
  const bool has_points = part.standing == Standing::kPoints;
  return absl::StrFormat("%s %5s", part.stage, has_points ? PointsWithDecimals(part.points) : "-");
}

// "2A  92.5", or for an assignment with a name or with marks: "Raft  90.0 (2A 100.0, 2B  80.0)".
std::string CellText(const Grade& grade, const AssignmentCell& cell) {
  std::vector<std::string> scores;
  scores.reserve(cell.parts.size());
  for (const CellPart& part : cell.parts) scores.push_back(ScoreText(part));
  const MarkedWork* const work = WorkOf(grade, cell.assignment);
  const bool is_only_tests = cell.parts.size() == 1 && (work == nullptr || work->marks.empty());
  const std::optional<double> points = PointsOfCell(cell);
  std::string text = ScoreText(
      {.stage = cell.assignment, .standing = cell.standing, .points = points.value_or(0)});
  if (!is_only_tests) absl::StrAppend(&text, " (", absl::StrJoin(scores, ", "), ")");
  return text;
}

std::string LineOf(const Grade& grade, bool kept, int width) {
  std::string line = grade.submission + std::string(width - WidthOf(grade.submission), ' ');
  std::string lateness;
  for (const AssignmentCell& cell : grade.cells) {
    absl::StrAppend(&line, "  ", PlainText(CellText(grade, cell)));
    std::set<std::string> delays;
    for (const CellPart& part : cell.parts) delays.insert(LatenessOf(grade, part.stage));
    delays.erase("");
    if (!delays.empty())
      absl::StrAppend(&lateness, "  ", PlainText(cell.assignment), " ",
                      absl::StrJoin(delays, ", "));
  }
  line += lateness;
  if (NeedsReview(grade)) {
    line += "  needs review in " + absl::StrJoin(StagesToReview(grade), ", ");
  } else if (const auto warnings = std::ranges::count(grade.findings, Finding::Severity::kWarning,
                                                      &Finding::severity)) {
    absl::StrAppend(&line, "  ", Plural(warnings, "finding"));
  }
  return line + (kept ? "  (as before)\n" : "\n");
}

// The final points of the students whose submissions were named. `grades` are the semester's, narrowed.
std::string LinesOf(const Semester& semester, const ClassGrades& grades,
                    const std::vector<SubmissionPath>& submissions,
                    const std::set<std::string>& kept) {
  std::map<size_t, bool> students;  // true if nothing was run for the student
  int width = 0;
  for (const SubmissionPath& from : submissions) {
    const auto found = semester.students_of.find(from.name);
    if (found == semester.students_of.end()) continue;
    for (const size_t student : found->second) {
      students.emplace(student, true).first->second &= kept.contains(from.name);
      width = std::max(width, WidthOf(grades.grades[student].submission));
    }
  }
  std::string text;
  for (const auto& [student, is_kept] : students) {
    const Grade& grade = grades.grades[student];
    const bool has_changed = semester.changes.contains(grade.submission);
    text += LineOf(grade, is_kept && !has_changed, width);
  }
  return text;
}

}  // namespace

std::vector<std::string> StagesAtHand(const std::vector<Stage>& graded, const ClassGrades& grades) {
  const auto is_graded = [&](const std::string& stage) {
    return std::ranges::count(graded, stage, &Stage::name) > 0;
  };
  std::vector<std::string> stages;
  for (const Assignment& it : grades.assignments) {
    if (std::ranges::any_of(it.stages, is_graded))
      stages.insert(stages.end(), it.stages.begin(), it.stages.end());
  }
  return stages;
}

void PrintOutcome(const std::vector<Stage>& graded, const Semester& semester,
                  const std::vector<SubmissionPath>& submissions, const std::set<std::string>& kept,
                  const std::string& folder) {
  const std::vector<std::string> stages = StagesAtHand(graded, semester.grades);
  const ClassGrades grades = OnlyStages(semester.grades, stages);
  std::string text;
  for (const std::string& notice : NoticesOf(semester, stages))
    absl::StrAppend(&text, PlainText(notice), "\n");
  for (const std::string& note : CopyNotes(grades, semester.copies))
    absl::StrAppend(&text, note, "\n");
  text += ClassSummaryText(grades, {.folder = folder});
  Print(absl::StrCat(LinesOf(semester, grades, submissions, kept),
                     text.starts_with("\n") ? "" : "\n", text, "\n"));
}

}  // namespace grading
