// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/export_marks.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/tables/folders.h"
#include "runner/results/terminal.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The work of one student or team. One grader marks all its parts.
struct WorkToMark {
  std::string who;  // for the column "submission"
  std::vector<const Grade*> students;
  const MarkedWork* work = nullptr;
  std::map<std::string, std::set<std::string>> parts;  // that need a row, by MarkedWork::files
  std::set<std::string> sheets;                        // that have rows for it already
};

// Is the row about this work, whatever files it was written for?
bool IsRowOf(const MarkRow& row, const WorkToMark& it) {
  const auto gives_a_mark = [&](const HandMark& mark) {
    return std::ranges::count(mark.rows, row.rule.place) > 0;
  };
  if (std::ranges::any_of(it.work->marks, gives_a_mark)) return true;
  return Folded(row.rule.who) == Folded(it.who) &&
         KeyOf(row.assignment) == KeyOf(it.work->assignment);
}

// Takes out the parts whose rows wait for a grader, and notes the sheets.
void ApplySheetRows(const std::vector<MarkRow>& rows, WorkToMark* it) {
  for (const MarkRow& row : rows) {
    if (!IsRowOf(row, *it)) continue;
    it->sheets.insert(row.sheet);
    for (auto& [files, parts] : it->parts) {
      if (row.rule.files.empty() || !files.starts_with(row.rule.files.front())) continue;
      std::erase_if(parts, [&](const std::string& part) { return KeyOf(part) == KeyOf(row.part); });
    }
  }
  std::erase_if(it->parts, [](const auto& of_version) { return of_version.second.empty(); });
}

void AddOpenParts(const MarkedWork& version, WorkToMark* it) {
  for (const HandMark& mark : version.marks) {
    if (mark.rows.empty() || mark.is_of_other_files) it->parts[version.files].insert(mark.part);
  }
}

// In the order of the students' names.
std::vector<WorkToMark> FindWorkToMark(const Semester& semester, const std::string& assignment,
                                       const std::vector<MarkRow>& rows) {
  std::map<std::string, WorkToMark> by_who;
  for (const Grade& grade : semester.grades.grades) {
    const MarkedWork* const work = WorkOf(grade, assignment);
    if (work == nullptr) continue;
    const std::string who = work->team.empty() ? grade.identifier : "all of " + work->team;
    WorkToMark& it = by_who.try_emplace(who, WorkToMark{.who = who, .work = work}).first->second;
    it.students.push_back(&grade);
    if (it.work->marks.empty()) it.work = work;  // an adjustment has replaced a member's marks
    AddOpenParts(*work, &it);
    for (const WorkVersion& rival : semester.rivals.at(grade.submission)) {
      if (rival.work.assignment == assignment) AddOpenParts(rival.work, &it);
    }
  }
  std::vector<WorkToMark> all;
  for (auto& [who, it] : by_who) {
    if (!it.parts.empty()) ApplySheetRows(rows, &it);
    if (!it.parts.empty()) all.push_back(std::move(it));
  }
  Sort(all, {}, [](const WorkToMark& it) { return Folded(NameOf(*it.students.front())); });
  return all;
}

std::string SheetRows(const WorkToMark& it, const std::string& files) {
  std::vector<std::string> names;
  for (const Grade* student : it.students) names.push_back(NameOf(*student));
  std::string text;
  for (const HandMark& mark : it.work->marks) {
    if (!it.parts.at(files).contains(mark.part)) continue;
    CsvRow row;
    row.Text(it.who)
        .Text(absl::StrJoin(names, " + "))
        .Text(it.work->assignment)
        .Text(VersionWord({.files = files}));
    text += row.Text(mark.part).Points(mark.possible).Text("").Text("").Text("").Text("").str();
  }
  return text;
}

// The work of each grader, by the name of their first sheet without its ending.
using Piles = std::vector<std::pair<std::string, std::vector<WorkToMark>>>;

// Is it "Raft-anna.csv" or "Raft-anna.2.csv"?
bool IsSheetOf(const std::string& sheet, const std::string& stem) {
  return sheet.starts_with(stem + ".");
}

// A resubmission goes back to the grader who knows the work. All else goes to the smallest pile.
Piles Divide(std::vector<WorkToMark> all, const std::string& assignment,
             const std::vector<std::string>& graders) {
  Piles piles;
  for (const std::string& grader : graders)
    piles.push_back({absl::StrCat(SafeName(assignment), "-", SafeName(grader)), {}});
  if (graders.empty()) piles.push_back({SafeName(assignment), {}});
  const auto known_pile = [&](const WorkToMark& it) {
    return std::ranges::find_if(piles, [&](const auto& pile) {
      return std::ranges::any_of(
          it.sheets, [&](const std::string& sheet) { return IsSheetOf(sheet, pile.first); });
    });
  };
  std::stable_partition(all.begin(), all.end(),
                        [&](const WorkToMark& it) { return known_pile(it) != piles.end(); });
  for (WorkToMark& it : all) {
    auto pile = known_pile(it);
    if (pile == piles.end())
      pile = std::ranges::min_element(piles, {},
                                      [](const auto& other) { return other.second.size(); });
    pile->second.push_back(std::move(it));
  }
  return piles;
}

absl::Status WriteSheet(const std::string& folder, const std::string& stem,
                        const std::vector<WorkToMark>& pile) {
  RETURN_IF_ERROR(MakeFolder("OUT_DIR", folder));
  ASSIGN_OR_RETURN(const auto present, ListNames(folder));
  std::string name = stem + ".csv";
  for (int number = 2; present.contains(name); ++number)
    name = absl::StrCat(stem, ".", number, ".csv");
  // Without the byte order mark, Excel would not read the names as UTF-8.
  std::string text = "\uFEFF" + CsvHeader({"submission", "student", "assignment", "files", "part",
                                           "maximum", "points", "deductions", "line", "comment"});
  for (const WorkToMark& it : pile) {
    if (it.parts.contains(it.work->files)) text += SheetRows(it, it.work->files);
    for (const auto& [files, parts] : it.parts) {
      if (files != it.work->files) text += SheetRows(it, files);
    }
  }
  const std::string path = absl::StrCat(folder, "/", name);
  RETURN_IF_ERROR(WriteReport(path, text));
  Print(PlainText(
      absl::StrCat("Wrote ", path, ", with ", Plural(std::ssize(pile), "submission"), ".\n")));
  return absl::OkStatus();
}

std::string RubricText(const Marking& marking) {
  std::string text;
  for (const MarkedPart& part : marking.parts) {
    absl::StrAppend(&text, "  ", part.name, " has ", Number(part.points), " points",
                    part.rubric.empty() ? ".\n" : ", and these deductions:\n");
    for (const RubricItem& item : part.rubric)
      absl::StrAppend(&text, "    ", item.name, " (-", Number(item.points), "): ", item.text, "\n");
  }
  return PlainText(text);
}

absl::Status CheckMarksOptions(const ExportOptions& options) {
  if (!options.out.empty() || !options.submission.empty()) {
    return absl::InvalidArgumentError(absl::StrCat("marks writes its sheets into ",
                                                   MarksFolder(options.out_dir),
                                                   ": leave out --out and --submission."));
  }
  std::set<std::string> names;
  for (const std::string& grader : options.graders) {
    if (!KeyOf(grader).empty() && names.insert(KeyOf(grader)).second) continue;
    return absl::InvalidArgumentError("--graders needs different names, as in --graders anna,ben.");
  }
  return absl::OkStatus();
}

// The assignments with parts that have begun, or the one of them that --stage names.
absl::StatusOr<std::vector<Marking>> ChooseMarkings(const ExportOptions& options,
                                                    const ClassGrades& grades) {
  std::vector<Marking> chosen;
  std::vector<std::string> names;
  for (const Marking& marking : grades.markings) {
    const Assignment assignment = {.name = marking.assignment, .stages = marking.stages};
    if (marking.parts.empty() || !HasBegun(grades, assignment)) continue;
    names.push_back(marking.assignment);
    const bool has_stage =
        std::ranges::count(marking.stages, absl::AsciiStrToUpper(options.stage)) > 0;
    if (options.stage.empty() || has_stage || IsCalled(assignment, options.stage))
      chosen.push_back(marking);
  }
  if (!chosen.empty()) return chosen;
  if (names.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("no graded assignment of ", options.out_dir,
                     " has manually graded parts; docs/marks.md explains how to define them."));
  }
  return absl::InvalidArgumentError(absl::StrCat(
      "--stage ", options.stage, ": the graded assignments with manually graded parts are ",
      absl::StrJoin(names, ", "), "."));
}

}  // namespace

absl::Status ExportMarks(const ExportOptions& options, const Semester& semester,
                         const std::vector<MarkRow>& rows) {
  RETURN_IF_ERROR(CheckMarksOptions(options));
  ASSIGN_OR_RETURN(const auto markings, ChooseMarkings(options, semester.grades));
  for (const Marking& marking : markings) {
    const std::vector<WorkToMark> all = FindWorkToMark(semester, marking.assignment, rows);
    if (all.empty()) {
      Print(PlainText(absl::StrCat(marking.assignment,
                                   " needs no new sheet: every submission already has its rows in ",
                                   MarksFolder(options.out_dir), ".\n")));
      continue;
    }
    for (const auto& [stem, pile] : Divide(all, marking.assignment, options.graders)) {
      if (pile.empty()) continue;
      RETURN_IF_ERROR(WriteSheet(MarksFolder(options.out_dir), stem, pile));
    }
    if (std::ranges::any_of(all, [](const WorkToMark& it) { return it.parts.size() > 1; })) {
      Print(
          "Some students have several versions that can count. Their grader.html shows each "
          "one.\n");
    }
    Print(RubricText(marking));
  }
  return absl::OkStatus();
}

}  // namespace grading
