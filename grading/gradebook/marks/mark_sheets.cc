// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/marks/mark_sheets.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/gradebook/policy/assignments.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/tables/folders.h"
#include "grading/tables/numbers.h"
#include "grading/tables/times.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The positions in SheetForm().columns. Its further columns only help the grader.
enum class SheetColumn {
  kWho,
  kAssignment,
  kPart,
  kPoints,
  kDeductions,
  kLine,
  kComment,
  kFiles,
  kMaximum
};

TableForm SheetForm() {
  const Titles comments = {"comment", "comments", "feedback"};
  return {.columns = {WhoTitles(),
                      {"assignment", "stage"},
                      {"part"},
                      {"points", "mark", "score"},
                      {"deductions", "deduction", "rubric"},
                      {"line", "file:line"},
                      comments,
                      {"files"},
                      {"maximum"},
                      {"student"},
                      {"report"}},
          .wanted = "\"submission,assignment,part,points,deductions,line,comment\"",
          .free_text = comments};
}

template <typename Named>
const Named* FindByName(const std::vector<Named>& all, const std::string& word) {
  const auto found =
      std::ranges::find(all, KeyOf(word), [](const Named& it) { return KeyOf(it.name); });
  return found == all.end() ? nullptr : &*found;
}

template <typename Named>
std::string ListOfNames(const std::vector<Named>& all) {
  std::vector<std::string> names;
  names.reserve(all.size());
  for (const Named& it : all) names.push_back(it.name);
  return names.empty() ? "none" : SomeOf(names, 12);
}

// A spreadsheet saves 8/10 as "08-Oct", "10. Aug", "8/10/2026", "2026-08-10" or the number of that day.
bool LooksLikeADate(const std::string& text) {
  constexpr double kFirstDayOf2000 = 36'526, kFirstDayOf2100 = 73'051;
  if (const std::optional<double> number = ParseNumber(text)) {
    return *number >= kFirstDayOf2000 && *number < kFirstDayOf2100;
  }
  if (text.starts_with('#') || std::ranges::none_of(text, absl::ascii_isdigit)) return false;
  const auto is_separator = [](char c) { return c == '/' || c == '-' || c == '.'; };
  const bool is_day_and_month = WordsIn(text).size() == 2 &&
                                std::ranges::any_of(text, is_separator) &&
                                std::ranges::any_of(text, absl::ascii_isalpha);
  return is_day_and_month || std::ranges::count_if(text, is_separator) == 2 || ParseTime(text).ok();
}

// Reads "8", "8/10" and "8 of 10". An error continues the sentence about the row.
absl::StatusOr<double> ParseMark(const std::string& text, const MarkedPart& part) {
  const std::string most = Number(part.points);
  const std::vector<std::string> sides =
      absl::StrSplit(absl::StrReplaceAll(Folded(text), {{" of ", "/"}}), '/');
  const std::optional<double> points = sides.size() <= 2 ? ParseNumber(sides[0]) : std::nullopt;
  const std::optional<double> out_of = sides.size() == 2 ? ParseNumber(sides[1]) : part.points;
  const auto wrong = [&](const std::string& why) {
    return absl::InvalidArgumentError(absl::StrCat(Quoted(text), " ", why));
  };
  const bool is_its_fraction = sides.size() == 2 && points && out_of == part.points;
  if (!is_its_fraction && LooksLikeADate(text)) {
    return wrong(
        "looks like a date. A spreadsheet turns 8/10 into one, so format the cell as a number, and "
        "write only 8");
  }
  if (!points || !out_of || *points < 0)
    return wrong("is not a number of points from 0 to " + most);
  if (*out_of != part.points)
    return wrong(absl::StrCat("does not fit ", part.name, ", which has ", most, " points"));
  if (*points > part.points)
    return wrong(absl::StrCat("is too many points: ", part.name, " has ", most));
  return *points;
}

absl::StatusOr<std::vector<RubricItem>> ParseDeductions(const std::string& text,
                                                        const MarkedPart& part) {
  std::vector<RubricItem> deductions;
  if (KeyOf(text) == "none") return deductions;
  if (const RubricItem* only = FindByName(part.rubric, text))
    return std::vector{*only};  // "no figure"
  const std::vector<std::string> words =
      absl::StrSplit(Folded(text), absl::ByAnyChar(" ,;+\t\r\n"), absl::SkipEmpty());
  for (const std::string& word : words) {
    const RubricItem* const item = FindByName(part.rubric, word);
    if (item == nullptr) {
      return absl::InvalidArgumentError(absl::StrCat(part.name, " has no deduction ", Quoted(word),
                                                     "; its rubric has ",
                                                     ListOfNames(part.rubric)));
    }
    deductions.push_back(*item);
  }
  if (deductions.empty()) return absl::InvalidArgumentError(Quoted(text) + " names no deduction");
  return deductions;
}

// Reads the rows of one sheet.
class SheetReader {
 public:
  SheetReader(const Table& table, const Assignments& assignments,
              const std::vector<Marking>& markings)
      : table_(table), assignments_(assignments), markings_(markings) {
    for (const Titles& titles : SheetForm().columns) columns_.push_back(table.Find(titles));
  }

  // Is this a sum or a mean that a grader has added in a spreadsheet?
  bool IsTotalRow(const TableRow& row) const {
    const std::set<std::string> labels = {"", "total", "totals", "sum", "mean", "average"};
    using enum SheetColumn;
    const auto is_label = [&](SheetColumn it) { return labels.contains(KeyOf(Cell(row, it))); };
    const auto is_empty = [&](SheetColumn it) { return Cell(row, it).empty(); };
    return std::ranges::all_of(std::array{kWho, kAssignment, kPart, kFiles}, is_label) &&
           std::ranges::all_of(std::array{kDeductions, kLine, kComment}, is_empty) &&
           !is_empty(kPoints);
  }

  // An error continues the sentence about the row.
  absl::StatusOr<MarkRow> Read(const TableRow& row) const {
    MarkRow mark = {.rule = {.kind = PolicyRow::Kind::kSet,
                             .place = table_.PlaceOf(row),
                             .who = Cell(row, SheetColumn::kWho)},
                    .sheet = table_.name,
                    .assignment = Cell(row, SheetColumn::kAssignment),
                    .part = Cell(row, SheetColumn::kPart),
                    .line = Cell(row, SheetColumn::kLine),
                    .comment = Cell(row, SheetColumn::kComment)};
    const std::string files(absl::StripPrefix(Folded(Cell(row, SheetColumn::kFiles)), "v"));
    if (!files.empty()) mark.rule.files = {files};
    const bool has_mark =
        !Cell(row, SheetColumn::kPoints).empty() || !Cell(row, SheetColumn::kDeductions).empty();
    if (!has_mark && mark.comment.empty()) {
      if (mark.line.empty()) return mark;
      return absl::InvalidArgumentError(
          absl::StrCat("the line ", Quoted(mark.line), " has no comment"));
    }
    if (mark.rule.who.empty()) return absl::InvalidArgumentError("it names no student");
    if (!files.empty() && !IsFilesWord(files)) {
      return absl::InvalidArgumentError(
          "the column \"files\" takes the version shown in the report, such as v3fa81c09d2e4");
    }
    RETURN_IF_ERROR(FindAssignment(&mark));
    RETURN_IF_ERROR(ReadMark(row, has_mark, &mark));
    // With its key, the folder remembers the files of a row that names none (decisions.h).
    mark.rule.comment =
        absl::StrJoin({std::string("mark"), mark.part, Cell(row, SheetColumn::kDeductions),
                       mark.line, mark.comment},
                      " ");
    mark.rule.number = mark.points.value_or(-1);
    return mark;
  }

 private:
  std::string Cell(const TableRow& row, SheetColumn column) const {
    return row[columns_[static_cast<size_t>(column)]];
  }

  // A row may name its assignment by one stage, or only by a part that no other assignment has.
  absl::Status FindAssignment(MarkRow* mark) const {
    const auto is_meant = [&](const Assignment& it) {
      if (mark->assignment.empty())
        return FindByName(PartsOf(markings_, it.name), mark->part) != nullptr;
      return IsCalled(it, mark->assignment) ||
             std::ranges::count(it.stages, absl::AsciiStrToUpper(mark->assignment)) > 0;
    };
    const std::vector<Assignment>& all = assignments_.all();
    if (std::ranges::count_if(all, is_meant) != 1) {
      const std::string why = mark->assignment.empty()
                                  ? "it names no assignment"
                                  : "there is no assignment " + Quoted(mark->assignment);
      return absl::InvalidArgumentError(absl::StrCat(why, "; there are ", ListOfNames(all)));
    }
    const Assignment& assignment = *std::ranges::find_if(all, is_meant);
    mark->assignment = assignment.name;
    mark->rule.stage = assignment.stages.back();
    return absl::OkStatus();
  }

  absl::Status ReadMark(const TableRow& row, bool has_mark, MarkRow* mark) const {
    if (mark->part.empty() && !has_mark) return absl::OkStatus();
    const std::vector<MarkedPart>& parts = PartsOf(markings_, mark->assignment);
    const MarkedPart* const part = FindByName(parts, mark->part);
    if (part == nullptr) {
      const std::string why = mark->part.empty() ? "a mark must name its part"
                                                 : "there is no part " + Quoted(mark->part);
      return absl::InvalidArgumentError(
          absl::StrCat(why, "; in course.toml, ", mark->assignment, " has ", ListOfNames(parts)));
    }
    mark->part = part->name;
    RETURN_IF_ERROR(CheckCommas(row, *part));
    const std::string points = Cell(row, SheetColumn::kPoints),
                      deductions = Cell(row, SheetColumn::kDeductions);
    if (!points.empty() && !deductions.empty()) {
      return absl::InvalidArgumentError("it has both points and deductions; keep one of the two");
    }
    mark->maximum = ParseNumber(Cell(row, SheetColumn::kMaximum));
    if (!points.empty()) {
      ASSIGN_OR_RETURN(mark->points, ParseMark(points, *part));
      if (!ParseNumber(points)) mark->maximum = part->points;  // "8 of 10" states it too
    } else if (!deductions.empty()) {
      ASSIGN_OR_RETURN(mark->deductions, ParseDeductions(deductions, *part));
    }
    return absl::OkStatus();
  }

  // In a text editor, a comma without quotes moves the rest of a mark into the next cell.
  absl::Status CheckCommas(const TableRow& row, const MarkedPart& part) const {
    const auto after = [&](SheetColumn column) -> std::string {
      const ColumnNumber number = columns_[static_cast<size_t>(column)];
      if (!number || row[number].empty()) return "";
      if (table_.Find({"maximum"}) == *number + 1) {
        const std::string& maximum = row.cells[*number + 1];
        return ParseNumber(maximum) == part.points ? "" : maximum;
      }
      // Any other column may well have a number, such as a student's id.
      for (const SheetColumn next :
           {SheetColumn::kDeductions, SheetColumn::kLine, SheetColumn::kComment}) {
        if (columns_[static_cast<size_t>(next)] == *number + 1) return Cell(row, next);
      }
      return "";
    };
    if (IsSplitNumber(table_, after(SheetColumn::kPoints))) {
      return absl::InvalidArgumentError(
          "a comma splits its points; use a decimal point, as in 7.5");
    }
    const std::string next = after(SheetColumn::kDeductions);
    if (FindByName(part.rubric, next.substr(0, next.find(table_.separator))) == nullptr)
      return absl::OkStatus();
    return absl::InvalidArgumentError("its deductions are in two cells; separate them by spaces");
  }

  const Table& table_;
  const Assignments& assignments_;
  const std::vector<Marking>& markings_;
  std::vector<ColumnNumber> columns_;  // as in SheetColumn
};

// The names of the sheets. Editors and spreadsheets keep hidden files and backups beside them.
absl::StatusOr<std::vector<std::string>> ListSheets(const std::string& folder, Remarks* remarks) {
  // Emacs locks a file with a link that leads nowhere.
  ASSIGN_OR_RETURN(const auto names, ListByKind(folder));
  for (const std::string& name : names.folders) {
    if (name.starts_with('.')) continue;
    remarks->push_back(
        PrintedOnce(absl::StrCat("marks/", name, " is a folder, so its sheets are not read.")));
  }
  std::set<std::string> files = names.files;
  for (const auto& [name, target] : names.aliases) {
    if (!files.contains(target)) files.insert(name);
  }
  std::vector<std::string> sheets;
  for (const std::string& name : files) {
    if (name.starts_with('.') || name.starts_with("~$") || name.ends_with('~')) continue;
    const std::string ending = Folded(std::filesystem::path(name).extension().string());
    if (ending == ".csv" || ending == ".tsv" || ending == ".txt") {
      sheets.push_back(name);
    } else {
      remarks->push_back(
          absl::StrCat("marks/", name, " is not read. If it has marks, save it as CSV."));
    }
  }
  return sheets;
}

absl::Status NameWrongRows(std::vector<std::string> sentences) {
  constexpr size_t kMostNamed = 20;
  if (sentences.size() > kMostNamed) {
    const std::string more =
        Plural(static_cast<int64_t>(sentences.size() - kMostNamed), "further row");
    sentences.resize(kMostNamed);
    sentences.push_back(more + " cannot be read.");
  }
  return absl::InvalidArgumentError(absl::StrJoin(sentences, "\nlab: "));
}

}  // namespace

std::string MarksFolder(const std::string& out_dir) {
  return std::filesystem::path(out_dir) / "marks";
}

absl::StatusOr<std::vector<MarkRow>> ReadMarkSheets(const Catalog& catalog,
                                                    const std::vector<PolicyRow>& rules,
                                                    const std::string& out_dir, Remarks* remarks) {
  std::vector<MarkRow> marks;
  ASSIGN_OR_RETURN(const auto sheets, ListSheets(MarksFolder(out_dir), remarks));
  if (sheets.empty()) return marks;
  const Assignments assignments(catalog, rules, {});
  std::vector<std::string> wrong;
  for (const std::string& name : sheets) {
    ASSIGN_OR_RETURN(Table table,
                     ReadPolicyTable(MarksFolder(out_dir) + "/" + name, SheetForm(), 1, remarks));
    const SheetReader reader(table, assignments, catalog.course.markings);
    for (const TableRow& row : table.rows) {
      if (reader.IsTotalRow(row)) {
        remarks->push_back(
            PrintedOnce(table.PlaceOf(row) + " is not used, because it has only a total."));
        continue;
      }
      absl::StatusOr<MarkRow> mark = reader.Read(row);
      if (mark.ok()) {
        marks.push_back(*std::move(mark));
      } else {
        wrong.push_back(absl::StrCat(table.PlaceOf(row), ": ", mark.status().message(), "."));
      }
    }
  }
  if (!wrong.empty()) return NameWrongRows(std::move(wrong));
  return marks;
}

}  // namespace grading
