// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/export_subject.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/gradebook.h"

namespace grading {
namespace {

bool HasFormat(const ExportOptions& options, std::initializer_list<std::string_view> formats) {
  return std::ranges::count(formats, options.format) > 0;
}

bool IsPartOf(const Assignment& assignment, const std::string& stage) {
  return std::ranges::count(assignment.stages, stage) > 0;
}

}  // namespace

absl::StatusOr<Assignment> ChooseSubject(const ExportOptions& options, const ClassGrades& grades) {
  const std::string stage = absl::AsciiStrToUpper(options.stage);
  if (std::ranges::count(grades.stages, stage) > 0) {
    // An assignment of only this stage also has its marks.
    const auto whole =
        std::ranges::find(grades.assignments, std::vector{stage}, &Assignment::stages);
    const bool has_work =
        whole != grades.assignments.end() &&
        std::ranges::count(grades.markings, whole->name, &Marking::assignment) > 0;
    return has_work ? *whole : LoneStage(stage);
  }
  std::vector<Assignment> begun = grades.assignments;
  std::erase_if(begun, [&](const Assignment& it) { return !HasBegun(grades, it); });
  if (options.stage.empty() && begun.size() == 1) return begun.front();
  std::vector<std::string> names = grades.stages;
  for (const Assignment& assignment : begun) {
    if (IsCalled(assignment, options.stage)) return assignment;
    if (std::ranges::count(names, assignment.name) == 0) names.push_back(assignment.name);
  }
  return absl::InvalidArgumentError(
      absl::StrCat(options.format, " exports one stage or assignment: select it with --stage; ",
                   options.out_dir, " has ", absl::StrJoin(names, ", "), "."));
}

absl::StatusOr<std::vector<std::string>> StagesOfExport(const ExportOptions& options,
                                                        const ClassGrades& grades) {
  const bool rewrites_all = options.format == "all" && !options.anonymous;
  if (options.stage.empty() || rewrites_all) return std::vector<std::string>();
  const absl::StatusOr<Assignment> subject = ChooseSubject(options, grades);
  if (subject.ok()) return subject->stages;
  // These formats say themselves what is wrong with --stage.
  if (HasFormat(options, {"marks", "jplag", "dolos"})) return std::vector<std::string>();
  return subject.status();
}

absl::StatusOr<std::vector<ChosenColumn>> ColumnsOfSubject(const ExportOptions& options,
                                                           const ClassGrades& grades,
                                                           const ColumnWishes& wishes,
                                                           GradebookExport* state) {
  Remarks* const remarks = &state->remarks;
  if (options.stage.empty()) return ChooseColumns(grades, wishes, &state->record, remarks);
  ASSIGN_OR_RETURN(const Assignment subject, ChooseSubject(options, grades));
  // All assignments stay, so that the column of another one is still recognised as such.
  ClassGrades narrowed = WithoutGrades(grades);
  std::erase_if(narrowed.stages,
                [&](const std::string& stage) { return !IsPartOf(subject, stage); });
  ASSIGN_OR_RETURN(std::vector<ChosenColumn> columns,
                   ChooseColumns(narrowed, wishes, &state->record, remarks));
  const auto is_wider = [&](const ChosenColumn& it) {
    return it.subject.stages.size() > subject.stages.size();
  };
  const auto wider = std::ranges::find_if(columns, is_wider);
  if (wider == columns.end()) return columns;
  if (columns.size() == 1) {
    return absl::InvalidArgumentError(absl::StrCat(
        subject.name, " has no column of its own: export its assignment with --stage ",
        absl::StrJoin(wider->subject.stages, "+"), ", or name a column with --title."));
  }
  remarks->push_back(absl::StrCat("--stage ", subject.name, " leaves out the column of ",
                                  wider->subject.name, "."));
  columns.erase(wider);
  return columns;
}

void RemarkOnOpenDeadlines(const ExportOptions& options, const ClassGrades& grades, absl::Time now,
                           Remarks* remarks) {
  constexpr size_t kMostNames = 10;
  if (!HasFormat(options, {"canvas", "moodle", "worksheet", "mail", "csv"})) return;
  const absl::StatusOr<Assignment> subject = ChooseSubject(options, grades);
  for (const Assignment& assignment : subject.ok() ? std::vector{*subject} : grades.assignments) {
    const auto is_open = [now](const CellPart& it) {
      return it.standing != Standing::kExcused && it.due > absl::ToUnixSeconds(now);
    };
    std::vector<std::string> names;
    for (const Grade& grade : grades.grades) {
      if (std::ranges::any_of(CellFor(grade, assignment).parts, is_open))
        names.push_back(grade.submission);
    }
    if (names.empty() || !HasBegun(grades, assignment)) continue;
    remarks->push_back(absl::StrCat("The deadline of ", assignment.name, " is still open for ",
                                    SomeOf(names, kMostNames), "."));
  }
}

Remarks NoticesOnOptions(const ExportOptions& options) {
  Remarks notices;
  const auto check = [&](const char* option, bool is_given, bool is_used) {
    if (is_given && !is_used)
      notices.push_back(absl::StrCat(option, " has no effect on the format ", options.format, "."));
  };
  const bool is_plain_all = options.format == "all" && !options.anonymous;
  const bool has_columns = is_plain_all || HasFormat(options, {"canvas", "moodle"});
  const bool is_mail = options.format == "mail";
  const bool is_gradescope = options.format == "gradescope";
  const bool is_for_staff = (options.format == "html" && options.submission.empty()) ||
                            HasFormat(options, {"json", "junit", "csv", "breakdown", "canvas",
                                                "marks", "jplag", "dolos"});
  check("--stage", !options.stage.empty(), !is_plain_all);
  check("--submission", !options.submission.empty(),
        !options.anonymous && !HasFormat(options, {"jplag", "dolos"}));
  check("--title", !options.titles.empty(), has_columns);
  check("--maximum", !options.maxima.empty(), has_columns);
  check("--from", !options.from.empty(), is_mail);
  check("--domain", !options.domain.empty(), is_mail);
  check("--secret-seeds", options.secret_seeds, !is_for_staff);
  check("--visibility", !options.visibility.empty(), is_gradescope);
  check("--leaderboard", options.leaderboard, is_gradescope);
  if (options.format == "csv" && !options.stage.empty()) {
    notices.push_back(absl::StrCat("The total and the labs count only ", options.stage,
                                   ". For those of the semester, leave out --stage."));
  }
  return notices;
}

}  // namespace grading
