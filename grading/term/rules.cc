// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/rules.h"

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
#include "grading/tables/numbers.h"
#include "grading/tables/patterns.h"
#include "grading/tables/table.h"
#include "grading/tables/times.h"
#include "runner/names.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status WrongRow(const Table& table, const TableRow& row, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(
      table.PlaceOf(row), ", ", Quoted(absl::StrJoin(row.cells, ",")), ": ", why, "."));
}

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

// Reads one stage, several as in "2A+2B", or the name of an assignment. The stages get the order of
// the catalog.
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

// Adds a rule for each stage that the row names, or one rule if it is about the whole term.
void AddRules(Rule rule, std::vector<Rule>* rules) {
  if (rule.stages_of_row.empty()) rules->push_back(rule);
  for (const std::string& stage : rule.stages_of_row) {
    rule.stage = stage;
    rules->push_back(rule);
  }
}

// A number without a sign has always added points, but its author may have meant the whole grade.
// Spreadsheets remove a plus when they save a number, so "add" is a second clear form.
void QuestionBareNumber(Rule* rule) {
  const std::string number = absl::StrCat(rule->number);
  const std::string written = number + (rule->kind == Rule::Kind::kAddPercent ? "%" : "");
  const std::string text =
      absl::StrCat(rule->place, " has no sign, so it adds ", written,
                   " to the points. Write \"set ", number, "\" to replace the points, or \"+",
                   written, "\" (in a spreadsheet \"add ", written, "\") to add to them.");
  rule->unclear.push_back({text, text});
}

// Reads "+5", "add 5", "-10", "20%", "set 80", "ok" or "excused".
bool ParsePoints(const std::string& cell, Rule* rule) {
  const std::string folded = Folded(cell);
  absl::string_view text = folded;
  if (text == "ok") {
    rule->kind = Rule::Kind::kAccept;
    return true;
  }
  if (folded.starts_with("ok ") && IsFilesWord(folded.substr(3))) {
    rule->kind = Rule::Kind::kAccept;
    rule->files = {folded.substr(3)};
    rule->admits_files = true;
    return true;
  }
  if (text == "excused" || text == "ex") {
    rule->kind = Rule::Kind::kExcuse;
    return true;
  }
  const bool says_add = absl::ConsumePrefix(&text, "add");
  for (const char* word : {"set to", "set", "="}) {
    if (!says_add && absl::ConsumePrefix(&text, word)) rule->kind = Rule::Kind::kSet;
  }
  if (absl::ConsumeSuffix(&text, "%")) {
    if (rule->kind == Rule::Kind::kSet) return false;
    rule->kind = Rule::Kind::kAddPercent;
  }
  const std::optional<double> number = ParseNumber(std::string(text));
  if (!number) return false;
  rule->number = *number;
  const char first = folded.front();
  if (absl::ascii_isdigit(first) || first == '.' || first == ',') QuestionBareNumber(rule);
  return true;
}

// Reads the optional column "files".
absl::Status ParseFiles(const Table& table, const TableRow& row, Rule* rule) {
  const std::string word = Folded(row.digest.empty() ? row[table.Find({"files"})] : row.digest);
  if (word.empty()) return absl::OkStatus();
  if (!IsFilesWord(word)) {
    return WrongRow(table, row, "the column \"files\" takes a digest as in the report, or none");
  }
  rule->files = {word};
  return absl::OkStatus();
}

// The rest of "total of Raft". An assignment whose own name begins so keeps that name.
std::optional<std::string> SubjectOfTotal(const Catalog& catalog, const std::string& cell) {
  const std::vector<std::string> words = absl::StrSplit(cell, ' ', absl::SkipEmpty());
  if (words.size() < 3 || KeyOf(words[0] + words[1]) != "totalof") return std::nullopt;
  if (ParseStages(catalog, cell).ok()) return std::nullopt;
  return absl::StrJoin(words.begin() + 2, words.end(), " ");
}

// Whoever names an assignment, or takes all points of its last stage, probably means its marks too.
bool SeemsMeantForTotal(const Catalog& catalog, const Rule& rule, const std::string& cell,
                        const std::string& assignment) {
  if (!rule.changes_points() || rule.is_total) return false;
  const bool names_stage = ParseStage(catalog.stages, cell).ok();
  if (KeyOf(assignment) == KeyOf(cell) && !names_stage) return true;
  const bool takes_all = rule.number == (rule.kind == Rule::Kind::kSet ? 0 : -100);
  const auto stages = ParseStages(catalog, assignment);
  return takes_all && stages.ok() && !stages->empty() &&
         rule.stages_of_row == std::vector{stages->back()};
}

void SuggestTotal(const Catalog& catalog, const std::string& cell, Rule* rule) {
  for (const Marking& it : catalog.course.markings) {
    if (it.parts.empty() || !SeemsMeantForTotal(catalog, *rule, cell, it.assignment)) continue;
    const std::string text =
        absl::StrCat(rule->place, " changes only the tests of ", it.assignment,
                     ". To include its marks, write \"total of ", it.assignment, "\".");
    rule->unclear.push_back({text, text});
  }
}

// A title may stand above the header, but a valid row there would be lost.
absl::Status AboveHeader(const Table& table, const TableRow& row) {
  return WrongRow(table, row, "it is above the header; move it below, or begin it with #");
}

absl::Status ReadAdjustments(const Catalog& catalog, const std::string& out_dir,
                             std::vector<Rule>* rules, Remarks* remarks) {
  const Titles comments = {"comment", "comments", "reason"};
  const TableForm form = {.columns = {WhoTitles(), {"stage"}, {"points"}, comments, {"files"}},
                          .wanted = "\"submission,stage,points,comment\"",
                          .free_text = comments,
                          .implied_header = {"submission", "stage", "points", "comment"}};
  ASSIGN_OR_RETURN(const auto table, ReadRuleTable(out_dir + "/adjustments.csv", form, 3, remarks));
  const ColumnNumber who = table.Find(form.columns[0]), stage = table.Find(form.columns[1]);
  const ColumnNumber points = table.Find(form.columns[2]), comment = table.Find(comments);
  for (const TableRow& row : table.above) {
    if (Rule rule; ParsePoints(row[points], &rule) && !row[stage].empty())
      return AboveHeader(table, row);
  }
  for (const TableRow& row : table.rows) {
    const std::optional<std::string> total = SubjectOfTotal(catalog, row[stage]);
    const auto names = ParseStages(catalog, total.value_or(row[stage]));
    if (!names.ok()) return WrongRow(table, row, std::string(names.status().message()));
    Rule rule = {.place = table.PlaceOf(row),
                 .who = row[who],
                 .stages_of_row = *names,
                 .comment = row[comment],
                 .is_total = total.has_value()};
    if (!ParsePoints(row[points], &rule)) {
      return WrongRow(table, row,
                      "write the points as in -10 (or +10), -20% (of the earned points), set 80, "
                      "ok or excused");
    }
    if (rule.kind == Rule::Kind::kExcuse && rule.who.empty()) {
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
    AddRules(std::move(rule), rules);
  }
  return absl::OkStatus();
}

// The kind of a row about the late policy. Nothing for a row about a date.
std::optional<Rule::Kind> KindOfPolicy(const std::string& what) {
  const std::string key = KeyOf(what);
  if (key == "percentaday" || key == "percentperday") return Rule::Kind::kPercentADay;
  if (key == "freedays") return Rule::Kind::kFreeDays;
  if (key == "graceminutes" || key == "minutesofgrace") return Rule::Kind::kGraceMinutes;
  return std::nullopt;
}

absl::Status ParseOrderRow(const std::string& value, Rule* rule) {
  if (!rule->who.empty()) {
    return absl::InvalidArgumentError(
        "the order of free days applies to the whole class, so leave the submission empty");
  }
  rule->kind = Rule::Kind::kFreeDaysOrder;
  ASSIGN_OR_RETURN(rule->order, ParseFreeDaysOrder(value));
  return absl::OkStatus();
}

// Reads the columns "what" and "value". The error continues a sentence.
absl::Status ParseDeadline(const Catalog& catalog, const std::string& what,
                           const std::string& value, DateOrder order, Rule* rule) {
  if (KeyOf(what) == "freedaysorder") return ParseOrderRow(value, rule);
  if (const std::optional<Rule::Kind> kind = KindOfPolicy(what)) {
    rule->kind = *kind;
    rule->number = ParseNumber(std::string(absl::StripSuffix(Folded(value), "%"))).value_or(-1);
    // A spreadsheet saves 10% as 0.1.
    const bool is_fraction = rule->number > 0 && rule->number < 1 && !value.ends_with('%');
    if (rule->kind == Rule::Kind::kPercentADay && is_fraction) {
      rule->doubt_if_late =
          absl::StrCat(rule->place, " makes a late day cost only ", rule->number,
                       "% of the points. Write ", 100 * rule->number, "% or ", rule->number, "%.");
    }
    if (rule->number >= 0) return absl::OkStatus();
    return absl::InvalidArgumentError("the value must be a non-negative number");
  }
  // A key has no '+', so only the part up to the first stage becomes one.
  const size_t plus = std::min(what.find('+'), what.size());
  const std::string first = KeyOf(what.substr(0, plus));
  absl::string_view rest = first;
  rule->kind = Rule::Kind::kDeadline;
  if (absl::ConsumePrefix(&rest, "handedin")) rule->kind = Rule::Kind::kHandedIn;
  if (absl::ConsumePrefix(&rest, "lastday")) rule->kind = Rule::Kind::kLastDay;
  const auto names =
      ParseStages(catalog, rest == first ? what : absl::AsciiStrToUpper(rest) + what.substr(plus));
  if (!names.ok()) {
    return absl::InvalidArgumentError(absl::StrCat(
        names.status().message(),
        R"(; a row is about a stage, "2A+2B", "percent a day", "free days", "free days order", "grace minutes", "time zone", "last day 2A" or "handed in 2A")"));
  }
  rule->stages_of_row = *names;
  if (rule->kind == Rule::Kind::kHandedIn && rule->who.empty()) {
    return absl::InvalidArgumentError("name the submission that this time applies to");
  }
  ASSIGN_OR_RETURN(const TimeSpan time, ParseTime(value, order));
  // A date alone is the end of that day, for all kinds.
  const bool is_day = time.last_second - time.first_second >= 60;
  rule->time = is_day || rule->kind != Rule::Kind::kHandedIn ? time.last_second : time.first_second;
  rule->zone = time.zone;
  // A spreadsheet adds 00:00 to a date.
  if (rule->is_late_term() &&
      absl::FormatTime("%H:%M", absl::FromUnixSeconds(rule->time), time.zone) == "00:00") {
    rule->doubt_if_late = absl::StrCat(rule->place, ": 00:00 is the beginning of that day. Write ",
                                       "23:59 for its end, or for the end of the day before.");
  }
  return absl::OkStatus();
}

// Is the cell the rest of the row's time, as in "1 October 2026, 9:00 AM"?
bool ContinuesTime(const std::string& value, const std::string& cell, DateOrder order) {
  constexpr size_t kLongest = 40;
  constexpr char kClock[] =
      R"(^((at|by|until|um) )?(\d\d?([:.h]\d\d(?![.\d])| ?([ap]\.?m|uhr)\b)|noon|midnight))";
  const absl::StatusOr<TimeSpan> alone = ParseTime(value, order);
  if (cell.empty() || !alone.ok()) return false;
  const absl::StatusOr<TimeSpan> joined = ParseTime(absl::StrCat(value, " ", cell), order);
  if (joined.ok()) return joined->last_second != alone->last_second;
  const bool is_day = alone->last_second - alone->first_second >= 60;
  return is_day && !FindMatch(kClock, Folded(cell.substr(0, kLongest))).empty();
}

struct DeadlinesTable {
  Table table;
  ColumnNumber what, who, value;

  bool IsAboutZone(const TableRow& row) const { return KeyOf(row[what]) == "timezone"; }
};

absl::StatusOr<DeadlinesTable> ReadDeadlinesTable(const std::string& out_dir, Remarks* remarks) {
  const TableForm form = {.columns = {{"what", "stage"},
                                      WhoTitles(),
                                      {"value", "time", "date", "deadline"},
                                      {"comment"},
                                      {"files"}},
                          .wanted = "\"what,submission,value\"",
                          .implied_header = {"what", "submission", "value", "comment"}};
  ASSIGN_OR_RETURN(const auto table, ReadRuleTable(out_dir + "/deadlines.csv", form, 3, remarks));
  return DeadlinesTable{table, table.Find(form.columns[0]), table.Find(form.columns[1]),
                        table.Find(form.columns[2])};
}

absl::Status ReadDeadlines(const Catalog& catalog, const std::string& out_dir,
                           std::vector<Rule>* rules, Remarks* remarks) {
  ASSIGN_OR_RETURN(const DeadlinesTable deadlines, ReadDeadlinesTable(out_dir, remarks));
  const auto& [table, what, who, value] = deadlines;
  std::vector<std::string> texts;
  for (const TableRow& row : table.rows) texts.push_back(row[value]);
  const DateOrder order = OrderOfDates(texts);
  for (const TableRow& row : table.above) {
    Rule rule = {.who = row[who]};
    if (deadlines.IsAboutZone(row) ||
        ParseDeadline(catalog, row[what], row[value], order, &rule).ok())
      return AboveHeader(table, row);
  }
  for (const TableRow& row : table.rows) {
    if (deadlines.IsAboutZone(row)) continue;
    Rule rule = {.place = table.PlaceOf(row), .who = row[who]};
    const absl::Status status = ParseDeadline(catalog, row[what], row[value], order, &rule);
    if (!status.ok()) return WrongRow(table, row, std::string(status.message()));
    if (rule.stages_of_row.empty() && IsSplitNumber(table, row[table.Find({"comment"})])) {
      return WrongRow(table, row, "a decimal comma has split the value; write it as in 2.5");
    }
    for (size_t i = 0; i < row.cells.size(); ++i) {
      if (i == what || i == who || i == value) continue;
      if (!ContinuesTime(row[value], row.cells[i], order)) continue;
      return WrongRow(table, row, "its time is in two cells; write it as in 2026-10-01 23:59");
    }
    RETURN_IF_ERROR(ParseFiles(table, row, &rule));
    AddRules(std::move(rule), rules);
  }
  return absl::OkStatus();
}

absl::Status AddRulesOfCourse(const CourseGrading& course, std::vector<Rule>* rules) {
  for (const auto& [what, value] : course.late) {
    const std::optional<Rule::Kind> kind = KindOfPolicy(what);
    if (!kind) return absl::InternalError(absl::StrCat("course.json has the setting ", what, "."));
    const std::string place = absl::StrCat("The value of \"", what, "\" in course.toml");
    rules->push_back({.kind = *kind, .place = place, .number = value, .is_of_course = true});
  }
  if (!course.free_days_order.empty()) {
    rules->push_back({.place = "The order of free days in course.toml", .is_of_course = true});
    RETURN_IF_ERROR(ParseOrderRow(course.free_days_order, &rules->back()));
  }
  for (const Assignment& assignment : course.assignments) {
    Rule rule = {.stages_of_row = assignment.stages, .is_of_course = true};
    if (!assignment.time_zone.empty() && !absl::LoadTimeZone(assignment.time_zone, &rule.zone)) {
      return absl::FailedPreconditionError(absl::StrCat("this machine does not know the time zone ",
                                                        assignment.time_zone, "; install tzdata."));
    }
    const auto add = [&](Rule::Kind kind, const char* what, int64_t time) {
      rule.kind = kind;
      rule.place = absl::StrCat("The ", what, " of ", assignment.name, " in course.toml");
      rule.time = time;
      if (time != 0) AddRules(rule, rules);
    };
    add(Rule::Kind::kDeadline, "due date", assignment.due);
    add(Rule::Kind::kLastDay, "last day", assignment.last_day);
  }
  return absl::OkStatus();
}

// A stage of two assignments would have two deadlines.
absl::Status CheckAssignments(const CourseGrading& course, const std::vector<Rule>& rules) {
  std::map<std::string, std::vector<std::string>> joined;  // by each of the stages
  for (const Assignment& assignment : course.assignments) {
    for (const std::string& stage : assignment.stages) joined[stage] = assignment.stages;
  }
  for (const Rule& rule : rules) {
    if (!rule.joins_stages()) continue;
    const auto& first = joined.emplace(rule.stage, rule.stages_of_row).first->second;
    if (std::ranges::is_permutation(first, rule.stages_of_row)) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        rule.place, ": ", rule.stage, " is in the assignments ", absl::StrJoin(first, "+"), " and ",
        absl::StrJoin(rule.stages_of_row, "+"), ", but a stage can be in only one."));
  }
  for (const Rule& rule : rules) {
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

Titles WhoTitles() { return {"submission", "student", "who", "login", "email", "id", "name"}; }

absl::StatusOr<Table> ReadRuleTable(const std::string& path, const TableForm& form, size_t needed,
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

bool Rule::IsAbout(const StoredResult* result) const {
  return std::ranges::any_of(
      files, [&](const std::string& word) { return FilesWord(result).starts_with(word); });
}

std::string Rule::Key() const {
  return absl::StrCat(static_cast<int>(kind), is_total ? " total of " : " ", stage, " ",
                      Folded(who), " ", number, " ", time, " ", copies, " ", comment);
}

Remark Rule::RemarkOnIt(const std::string& text) const {
  return {text, stages_of_row.empty() && !stage.empty() ? std::vector{stage} : stages_of_row};
}

Remark Rule::NotUsed(const std::string& why) const {
  const Remark remark = RemarkOnIt(absl::StrCat(place, " is not used, because ", why, "."));
  // A table is the place for exceptions from the course, so nothing is left to fix.
  return is_of_course ? PrintedOnce(remark) : remark;
}

absl::StatusOr<ZoneOfDeadlines> ReadZoneOfDeadlines(const std::string& out_dir) {
  Remarks made_later;
  ASSIGN_OR_RETURN(const DeadlinesTable deadlines, ReadDeadlinesTable(out_dir, &made_later));
  ZoneOfDeadlines zone;
  for (const TableRow& row : deadlines.table.rows) {
    const std::string value = row[deadlines.value];
    if (!deadlines.IsAboutZone(row)) {
      zone.has_dates |= !ParseNumber(value);
      continue;
    }
    const bool is_the_only_one = zone.name.empty() || zone.name == value;
    if (!is_the_only_one || !row[deadlines.who].empty() || !ZoneNamed(value)) {
      return WrongRow(deadlines.table, row,
                      "the whole class has one zone, as in \"time zone,,Europe/Berlin\"");
    }
    zone.name = value;
  }
  return zone;
}

absl::StatusOr<std::vector<Rule>> ReadRules(const Catalog& catalog, const std::string& out_dir,
                                            Remarks* remarks) {
  std::vector<Rule> rules;
  RETURN_IF_ERROR(AddRulesOfCourse(catalog.course.grading, &rules));
  RETURN_IF_ERROR(ReadAdjustments(catalog, out_dir, &rules, remarks));
  RETURN_IF_ERROR(ReadDeadlines(catalog, out_dir, &rules, remarks));
  RETURN_IF_ERROR(CheckAssignments(catalog.course.grading, rules));
  std::map<std::string, int> seen;
  for (Rule& rule : rules) rule.copies = seen[rule.Key()]++;
  return rules;
}

}  // namespace grading
