// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/deadline_rows.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "grading/tables/numbers.h"
#include "grading/tables/patterns.h"
#include "grading/tables/times.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The kind of a row about the late policy. Nothing for a row about a date.
std::optional<PolicyRow::Kind> KindOfPolicy(const std::string& what) {
  const std::string key = KeyOf(what);
  if (key == "percentaday" || key == "percentperday") return PolicyRow::Kind::kPercentADay;
  if (key == "freedays") return PolicyRow::Kind::kFreeDays;
  if (key == "graceminutes" || key == "minutesofgrace") return PolicyRow::Kind::kGraceMinutes;
  return std::nullopt;
}

absl::Status ParseOrderRow(const std::string& value, PolicyRow* rule) {
  if (!rule->who.empty()) {
    return absl::InvalidArgumentError(
        "the order of free days applies to the whole class, so leave the submission empty");
  }
  rule->kind = PolicyRow::Kind::kFreeDaysOrder;
  ASSIGN_OR_RETURN(rule->order, ParseFreeDaysOrder(value));
  return absl::OkStatus();
}

// Reads the columns "what" and "value". The error continues a sentence.
absl::Status ParseDeadline(const Catalog& catalog, const std::string& what,
                           const std::string& value, DateOrder order, PolicyRow* rule) {
  if (KeyOf(what) == "freedaysorder") return ParseOrderRow(value, rule);
  if (const std::optional<PolicyRow::Kind> kind = KindOfPolicy(what)) {
    rule->kind = *kind;
    rule->number = ParseNumber(std::string(absl::StripSuffix(Folded(value), "%"))).value_or(-1);
    // A spreadsheet saves 10% as 0.1.
    const bool is_fraction = rule->number > 0 && rule->number < 1 && !value.ends_with('%');
    if (rule->kind == PolicyRow::Kind::kPercentADay && is_fraction) {
      rule->flag_if_late =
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
  rule->kind = PolicyRow::Kind::kDeadline;
  if (absl::ConsumePrefix(&rest, "handedin")) rule->kind = PolicyRow::Kind::kHandedIn;
  if (absl::ConsumePrefix(&rest, "lastday")) rule->kind = PolicyRow::Kind::kLastDay;
  const auto names =
      ParseStages(catalog, rest == first ? what : absl::AsciiStrToUpper(rest) + what.substr(plus));
  if (!names.ok()) {
    return absl::InvalidArgumentError(absl::StrCat(
        names.status().message(),
        R"(; a row is about a stage, "2A+2B", "percent a day", "free days", "free days order", "grace minutes", "time zone", "last day 2A" or "handed in 2A")"));
  }
  rule->stages_of_row = *names;
  if (rule->kind == PolicyRow::Kind::kHandedIn && rule->who.empty()) {
    return absl::InvalidArgumentError("name the submission that this time applies to");
  }
  ASSIGN_OR_RETURN(const TimeSpan time, ParseTime(value, order));
  // A date alone is the end of that day, for all kinds.
  const bool is_day = time.last_second - time.first_second >= 60;
  rule->time =
      is_day || rule->kind != PolicyRow::Kind::kHandedIn ? time.last_second : time.first_second;
  rule->zone = time.zone;
  // A spreadsheet adds 00:00 to a date.
  if (rule->is_about_lateness() &&
      absl::FormatTime("%H:%M", absl::FromUnixSeconds(rule->time), time.zone) == "00:00") {
    rule->flag_if_late = absl::StrCat(rule->place, ": 00:00 is the beginning of that day. Write ",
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
  ASSIGN_OR_RETURN(const auto table, ReadPolicyTable(out_dir + "/deadlines.csv", form, 3, remarks));
  return DeadlinesTable{table, table.Find(form.columns[0]), table.Find(form.columns[1]),
                        table.Find(form.columns[2])};
}

}  // namespace

absl::Status ReadDeadlines(const Catalog& catalog, const std::string& out_dir,
                           std::vector<PolicyRow>* rules, Remarks* remarks) {
  ASSIGN_OR_RETURN(const DeadlinesTable deadlines, ReadDeadlinesTable(out_dir, remarks));
  const auto& [table, what, who, value] = deadlines;
  std::vector<std::string> texts;
  for (const TableRow& row : table.rows) texts.push_back(row[value]);
  const DateOrder order = OrderOfDates(texts);
  for (const TableRow& row : table.above) {
    PolicyRow rule = {.who = row[who]};
    if (deadlines.IsAboutZone(row) ||
        ParseDeadline(catalog, row[what], row[value], order, &rule).ok())
      return AboveHeader(table, row);
  }
  for (const TableRow& row : table.rows) {
    if (deadlines.IsAboutZone(row)) continue;
    PolicyRow rule = {.place = table.PlaceOf(row), .who = row[who]};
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
    AddPolicyRows(std::move(rule), rules);
  }
  return absl::OkStatus();
}

absl::Status AddPolicyRowsOfCourse(const CourseGrading& course, std::vector<PolicyRow>* rules) {
  for (const auto& [what, value] : course.late) {
    const std::optional<PolicyRow::Kind> kind = KindOfPolicy(what);
    if (!kind) return absl::InternalError(absl::StrCat("course.json has the setting ", what, "."));
    const std::string place = absl::StrCat("The value of \"", what, "\" in course.toml");
    rules->push_back({.kind = *kind, .place = place, .number = value, .is_of_course = true});
  }
  if (!course.free_days_order.empty()) {
    rules->push_back({.place = "The order of free days in course.toml", .is_of_course = true});
    RETURN_IF_ERROR(ParseOrderRow(course.free_days_order, &rules->back()));
  }
  for (const Assignment& assignment : course.assignments) {
    PolicyRow rule = {.stages_of_row = assignment.stages, .is_of_course = true};
    if (!assignment.time_zone.empty() && !absl::LoadTimeZone(assignment.time_zone, &rule.zone)) {
      return absl::FailedPreconditionError(absl::StrCat("this machine does not know the time zone ",
                                                        assignment.time_zone, "; install tzdata."));
    }
    const auto add = [&](PolicyRow::Kind kind, const char* what, int64_t time) {
      rule.kind = kind;
      rule.place = absl::StrCat("The ", what, " of ", assignment.name, " in course.toml");
      rule.time = time;
      if (time != 0) AddPolicyRows(rule, rules);
    };
    add(PolicyRow::Kind::kDeadline, "due date", assignment.due);
    add(PolicyRow::Kind::kLastDay, "last day", assignment.last_day);
  }
  return absl::OkStatus();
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

}  // namespace grading
