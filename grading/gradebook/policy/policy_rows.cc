// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/policy_rows.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/gradebook/policy/deadline_rows.h"
#include "grading/tables/numbers.h"
#include "grading/tables/table.h"
#include "runner/names.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Reads "2A", "2a" or "Lab 2A". The error continues a sentence.
absl::StatusOr<std::string> ParseStage(const std::vector<Stage>& stages, const std::string& text) {
  std::vector<std::string> names;
  for (const Stage& stage : stages) {
    for (const char* word : {"", "lab", "stage", "deadline"}) {
      if (KeyOf(text) == word + KeyOf(stage.name)) return stage.name;
    }
    names.push_back(stage.name);
  }
  if (text.empty()) return absl::InvalidArgumentError("it names no stage");
  const std::string shown = SafeName(text) == text ? text : Quoted(text);
  return absl::InvalidArgumentError(
      absl::StrCat("no stage is called ", shown, absl::StripSuffix(NearestHint(text, names), ".")));
}

// A number without a sign has always added points, but its author may have meant the whole grade.
// Spreadsheets remove a plus when they save a number, so "add" is a second clear form.
void QuestionBareNumber(PolicyRow* rule) {
  const std::string number = absl::StrCat(rule->number);
  const std::string written = number + (rule->kind == PolicyRow::Kind::kAddPercent ? "%" : "");
  const std::string text =
      absl::StrCat(rule->place, " has no sign, so it adds ", written,
                   " to the points. Write \"set ", number, "\" to replace the points, or \"+",
                   written, "\" (in a spreadsheet \"add ", written, "\") to add to them.");
  rule->unclear.push_back({text, text});
}

// Reads "+5", "add 5", "-10", "20%", "set 80", "ok" or "excused".
bool ParsePoints(const std::string& cell, PolicyRow* rule) {
  const std::string folded = Folded(cell);
  absl::string_view text = folded;
  if (text == "ok") {
    rule->kind = PolicyRow::Kind::kAccept;
    return true;
  }
  if (folded.starts_with("ok ") && IsFilesWord(folded.substr(3))) {
    rule->kind = PolicyRow::Kind::kAccept;
    rule->files = {folded.substr(3)};
    rule->admits_files = true;
    return true;
  }
  if (text == "excused" || text == "ex") {
    rule->kind = PolicyRow::Kind::kExcuse;
    return true;
  }
  const bool says_add = absl::ConsumePrefix(&text, "add");
  for (const char* word : {"set to", "set", "="}) {
    if (!says_add && absl::ConsumePrefix(&text, word)) rule->kind = PolicyRow::Kind::kSet;
  }
  if (absl::ConsumeSuffix(&text, "%")) {
    if (rule->kind == PolicyRow::Kind::kSet) return false;
    rule->kind = PolicyRow::Kind::kAddPercent;
  }
  const std::optional<double> number = ParseNumber(std::string(text));
  if (!number) return false;
  rule->number = *number;
  const char first = folded.front();
  if (absl::ascii_isdigit(first) || first == '.' || first == ',') QuestionBareNumber(rule);
  return true;
}

// The rest of "total of Raft". An assignment whose own name begins so keeps that name.
std::optional<std::string> SubjectOfTotal(const Catalog& catalog, const std::string& cell) {
  const std::vector<std::string> words = absl::StrSplit(cell, ' ', absl::SkipEmpty());
  if (words.size() < 3 || KeyOf(words[0] + words[1]) != "totalof") return std::nullopt;
  if (ParseStages(catalog, cell).ok()) return std::nullopt;
  return absl::StrJoin(words.begin() + 2, words.end(), " ");
}

// Whoever names an assignment, or takes all points of its last stage, probably means its marks too.
bool SeemsMeantForTotal(const Catalog& catalog, const PolicyRow& rule, const std::string& cell,
                        const std::string& assignment) {
  if (!rule.changes_points() || rule.is_total) return false;
  const bool names_stage = ParseStage(catalog.stages, cell).ok();
  if (KeyOf(assignment) == KeyOf(cell) && !names_stage) return true;
  const bool takes_all = rule.number == (rule.kind == PolicyRow::Kind::kSet ? 0 : -100);
  const auto stages = ParseStages(catalog, assignment);
  return takes_all && stages.ok() && !stages->empty() &&
         rule.stages_of_row == std::vector{stages->back()};
}

void SuggestTotal(const Catalog& catalog, const std::string& cell, PolicyRow* rule) {
  for (const Marking& it : catalog.course.markings) {
    if (it.parts.empty() || !SeemsMeantForTotal(catalog, *rule, cell, it.assignment)) continue;
    const std::string text =
        absl::StrCat(rule->place, " changes only the tests of ", it.assignment,
                     ". To include its marks, write \"total of ", it.assignment, "\".");
    rule->unclear.push_back({text, text});
  }
}

absl::Status ReadAdjustments(const Catalog& catalog, const std::string& out_dir,
                             std::vector<PolicyRow>* rules, Remarks* remarks) {
  const Titles comments = {"comment", "comments", "reason"};
  const TableForm form = {.columns = {WhoTitles(), {"stage"}, {"points"}, comments, {"files"}},
                          .wanted = "\"submission,stage,points,comment\"",
                          .free_text = comments,
                          .implied_header = {"submission", "stage", "points", "comment"}};
  ASSIGN_OR_RETURN(const auto table,
                   ReadPolicyTable(out_dir + "/adjustments.csv", form, 3, remarks));
  const ColumnNumber who = table.Find(form.columns[0]), stage = table.Find(form.columns[1]);
  const ColumnNumber points = table.Find(form.columns[2]), comment = table.Find(comments);
  for (const TableRow& row : table.above) {
    if (PolicyRow rule; ParsePoints(row[points], &rule) && !row[stage].empty())
      return AboveHeader(table, row);
  }
  for (const TableRow& row : table.rows) {
    const std::optional<std::string> total = SubjectOfTotal(catalog, row[stage]);
    const auto names = ParseStages(catalog, total.value_or(row[stage]));
    if (!names.ok()) return WrongRow(table, row, std::string(names.status().message()));
    PolicyRow rule = {.place = table.PlaceOf(row),
                      .who = row[who],
                      .stages_of_row = *names,
                      .comment = row[comment],
                      .is_total = total.has_value()};
    if (!ParsePoints(row[points], &rule)) {
      return WrongRow(table, row,
                      "write the points as in -10 (or +10), -20% (of the earned points), set 80, "
                      "ok or excused");
    }
    if (rule.kind == PolicyRow::Kind::kExcuse && rule.who.empty()) {
      return WrongRow(table, row, "name the student who is excused");
    }
    if (rule.changes_points() && names->size() > 1 && !rule.is_total) {
      return WrongRow(table, row,
                      absl::StrCat("points belong to one stage, so write a row for each stage, or ",
                                   Quoted("total of " + row[stage])));
    }
    SuggestTotal(catalog, row[stage], &rule);
    if (IsSplitNumber(table, rule.comment)) {
      return WrongRow(table, row, "a decimal comma has split the points; write them as in 2.5");
    }
    RETURN_IF_ERROR(ParseFiles(table, row, &rule));
    if (rule.comment.empty() && rule.is_adjustment()) rule.comment = "changed by hand";
    AddPolicyRows(std::move(rule), rules);
  }
  return absl::OkStatus();
}

// A stage of two assignments would have two deadlines.
absl::Status CheckAssignments(const CourseGrading& course, const std::vector<PolicyRow>& rules) {
  std::map<std::string, std::vector<std::string>> joined;  // by each of the stages
  for (const Assignment& assignment : course.assignments) {
    for (const std::string& stage : assignment.stages) joined[stage] = assignment.stages;
  }
  for (const PolicyRow& rule : rules) {
    if (!rule.joins_stages()) continue;
    const auto& first = joined.emplace(rule.stage, rule.stages_of_row).first->second;
    if (std::ranges::is_permutation(first, rule.stages_of_row)) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        rule.place, ": ", rule.stage, " is in the assignments ", absl::StrJoin(first, "+"), " and ",
        absl::StrJoin(rule.stages_of_row, "+"), ", but a stage can be in only one."));
  }
  for (const PolicyRow& rule : rules) {
    const std::vector<std::string> whole =
        joined.contains(rule.stage) ? joined.at(rule.stage) : std::vector{rule.stage};
    if (!rule.is_total || std::ranges::is_permutation(whole, rule.stages_of_row)) continue;
    return absl::InvalidArgumentError(
        absl::StrCat(rule.place, ": \"total of\" needs one whole assignment, such as ",
                     absl::StrJoin(whole, "+"), "."));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status WrongRow(const Table& table, const TableRow& row, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(
      table.PlaceOf(row), ", ", Quoted(absl::StrJoin(row.cells, ",")), ": ", why, "."));
}

absl::StatusOr<std::vector<std::string>> ParseStages(const Catalog& catalog,
                                                     const std::string& text) {
  for (const Assignment& assignment : catalog.course.grading.assignments) {
    if (KeyOf(assignment.name) == KeyOf(text)) return assignment.stages;
  }
  std::set<std::string> named;
  for (const absl::string_view part : absl::StrSplit(text, '+')) {
    ASSIGN_OR_RETURN(const auto name, ParseStage(catalog.stages, Trimmed(std::string(part))));
    named.insert(name);
  }
  std::vector<std::string> names;
  for (const Stage& stage : catalog.stages) {
    if (named.contains(stage.name)) names.push_back(stage.name);
  }
  return names;
}

void AddPolicyRows(PolicyRow rule, std::vector<PolicyRow>* rules) {
  if (rule.stages_of_row.empty()) rules->push_back(rule);
  for (const std::string& stage : rule.stages_of_row) {
    rule.stage = stage;
    rules->push_back(rule);
  }
}

absl::Status ParseFiles(const Table& table, const TableRow& row, PolicyRow* rule) {
  const std::string word = Folded(row.digest.empty() ? row[table.Find({"files"})] : row.digest);
  if (word.empty()) return absl::OkStatus();
  if (!IsFilesWord(word)) {
    return WrongRow(table, row, "the column \"files\" takes a digest as in the report, or none");
  }
  rule->files = {word};
  return absl::OkStatus();
}

absl::Status AboveHeader(const Table& table, const TableRow& row) {
  return WrongRow(table, row, "it is above the header; move it below, or begin it with #");
}

Titles WhoTitles() { return {"submission", "student", "who", "login", "email", "id", "name"}; }

absl::StatusOr<Table> ReadPolicyTable(const std::string& path, const TableForm& form, size_t needed,
                                      Remarks* remarks) {
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  if (!exists) return Table();
  ASSIGN_OR_RETURN(Table table, ReadTable(path, form));
  table.name = std::filesystem::path(path).filename();
  if (table.titles.empty()) {
    remarks->push_back(NeverPrinted(table.name + " is empty."));
    return table;
  }
  for (size_t i = 0; i < needed; ++i) {
    if (!table.Find(form.columns[i])) return LacksColumn(table, form.columns[i][0], form);
  }
  remarks->insert(remarks->end(), table.remarks.begin(), table.remarks.end());
  for (size_t i = 0; i < table.titles.size(); ++i) {
    const auto is_it = [&](const Titles& titles) { return table.Find(titles) == i; };
    const auto has_text = [&](const TableRow& row) { return !row.cells[i].empty(); };
    if (std::ranges::any_of(form.columns, is_it) || std::ranges::none_of(table.rows, has_text)) {
      continue;
    }
    remarks->push_back(
        PrintedOnce(absl::StrCat(table.name, ": the column ", Quoted(table.titles[i]),
                                 " is not used; wanted ", form.wanted, ".")));
  }
  return table;
}

bool IsSplitNumber(const Table& table, const std::string& next_cell) {
  const std::string digits = next_cell.substr(0, next_cell.find_first_of(",%"));
  return table.separator == ',' && !digits.empty() && digits.size() <= 2 &&
         std::ranges::all_of(digits, absl::ascii_isdigit);
}

bool IsFilesWord(const std::string& word) {
  if (word == "none") return true;
  return word.size() >= 6 && std::ranges::all_of(word, absl::ascii_isxdigit);
}

std::string FilesWord(const StoredResult* result) {
  if (result == nullptr) return "nothing";
  return result->digest.empty() ? "none" : result->digest;
}

bool PolicyRow::IsAbout(const StoredResult* result) const {
  return std::ranges::any_of(
      files, [&](const std::string& word) { return FilesWord(result).starts_with(word); });
}

std::string PolicyRow::Key() const {
  return absl::StrCat(static_cast<int>(kind), is_total ? " total of " : " ", stage, " ",
                      Folded(who), " ", number, " ", time, " ", copies, " ", comment);
}

Remark PolicyRow::RemarkOnIt(const std::string& text) const {
  return {text, stages_of_row.empty() && !stage.empty() ? std::vector{stage} : stages_of_row};
}

Remark PolicyRow::NotUsed(const std::string& why) const {
  const Remark remark = RemarkOnIt(absl::StrCat(place, " is not used, because ", why, "."));
  // A table is the place for exceptions from the course, so nothing is left to fix.
  return is_of_course ? PrintedOnce(remark) : remark;
}

absl::StatusOr<std::vector<PolicyRow>> ReadPolicyRows(const Catalog& catalog,
                                                      const std::string& out_dir,
                                                      Remarks* remarks) {
  std::vector<PolicyRow> rules;
  RETURN_IF_ERROR(AddPolicyRowsOfCourse(catalog.course.grading, &rules));
  RETURN_IF_ERROR(ReadAdjustments(catalog, out_dir, &rules, remarks));
  RETURN_IF_ERROR(ReadDeadlines(catalog, out_dir, &rules, remarks));
  RETURN_IF_ERROR(CheckAssignments(catalog.course.grading, rules));
  std::map<std::string, int> seen;
  for (PolicyRow& rule : rules) rule.copies = seen[rule.Key()]++;
  return rules;
}

}  // namespace grading
