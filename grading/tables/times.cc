// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/times.h"

#include <map>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/time/civil_time.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "grading/model/runner_names.h"
#include "grading/tables/date_words.h"
#include "grading/tables/patterns.h"
#include "grading/tables/text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status NoTime(const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(why, "; write the time as in 2026-10-01 23:59"));
}

int Integer(const std::string& digits) {
  int number = 0;
  return absl::SimpleAtoi(digits, &number) ? number : 0;
}

// Only names with one meaning: CST, IST and BST each name several zones. People write PST also in
// summer, so each name stands for its region.
const std::map<std::string, std::string>& ZoneNames() {
  static const auto* const names = [] {
    auto* all = new std::map<std::string, std::string>;
    for (const auto& [zone, words] :
         std::map<std::string, std::string>{{"UTC", "z utc gmt"},
                                            {"Etc/GMT+12", "aoe"},
                                            {"Europe/Berlin", "cet cest mez mesz"},
                                            {"Europe/Helsinki", "eet eest"},
                                            {"America/New_York", "et est edt"},
                                            {"America/Chicago", "ct cdt"},
                                            {"America/Denver", "mt mdt"},
                                            {"America/Los_Angeles", "pt pst pdt"},
                                            {"Asia/Tokyo", "jst"},
                                            {"Asia/Seoul", "kst"}}) {
      for (const std::string& word : WordsIn(words)) all->emplace(word, zone);
    }
    return all;
  }();
  return *names;
}

// The parts of a written time.
struct WrittenTime {
  std::vector<std::string> numbers;  // of the date
  std::vector<std::string> words;
  bool has_points = false;  // as in 1.10.2026, which begins with the day everywhere
  std::optional<int> hour;
  int minute = 0;
  int second = 0;
  std::string zone;           // "Europe/Berlin"
  std::optional<int> offset;  // seconds east of UTC
};

void CutClock(std::string* text, WrittenTime* time) {
  constexpr char kClock[] = R"((\d{1,2})[:h](\d\d)(?::(\d\d)(?:[.,]\d+)?)?( *[ap]m\b)?)"
                            R"((?:[ (]*(?:utc|gmt)? *([-+])(\d\d?):?(\d\d)?\b(?![-/.]\d))?)";
  constexpr char kHour[] = R"(\b(\d{1,2}) *([ap]m)\b)";
  constexpr char kWithPoint[] = R"((\d{4},? +\d\d?)\.(\d\d)(?![\d.]))";
  *text = ReplaceMatches(kWithPoint, *text, "$1:$2");
  // In the dates of git, the year stands between the clock and its offset.
  constexpr char kApart[] = R"((?:(?:utc|gmt) *| (?=[-+]\d\d:?\d\d\W*$))([-+])(\d\d?):?(\d\d)?\b)";
  const auto read_offset = [&](const std::vector<std::string>& parts, size_t sign) {
    if (parts.empty() || parts[sign].empty()) return;
    const int minutes = Integer(parts[sign + 1]) * 60 + Integer(parts[sign + 2]);
    time->offset = (parts[sign] == "-" ? -60 : 60) * minutes;
  };
  if (const auto parts = CutMatch(kClock, text); !parts.empty()) {
    time->hour = Integer(parts[1]);
    time->minute = Integer(parts[2]);
    time->second = Integer(parts[3]);
    *text += " " + parts[4];
    read_offset(parts, 5);
  } else if (const auto whole = CutMatch(kHour, text); !whole.empty()) {
    time->hour = Integer(whole[1]);
    *text += " " + whole[2];
  }
  if (!time->offset) read_offset(CutMatch(kApart, text), 1);
}

WrittenTime SplitTime(std::string_view written) {
  constexpr size_t kLongest = 200;
  constexpr char kRegion[] = R"(Etc/GMT[-+]\d+|[A-Z][A-Za-z]+(/[A-Z][A-Za-z_-]+)+)";
  constexpr char kLabel[] = R"(^(author|commit)?date:)";
  constexpr char kHalf[] = R"(([ap])\. ?m\b\.?)";
  constexpr char kPoints[] = R"(\d\. ?\d+\. ?\d)";
  WrittenTime time;
  if (written.size() > kLongest) return time;
  std::string text(written);
  if (const auto zone = CutMatch(kRegion, &text); !zone.empty()) time.zone = zone[0];
  text = absl::StrReplaceAll(Folded(text), {{"\u2212", "-"}, {"anywhere on earth", "aoe"}});
  text = ReplaceMatches(kHalf, ReplaceMatches(kLabel, text, ""), "$1m");
  CutClock(&text, &time);
  time.has_points = !FindMatch(kPoints, text).empty();
  for (const std::string& word : WordsIn(text)) {
    if (const auto zone = ZoneNames().find(word); zone != ZoneNames().end()) {
      time.zone = zone->second;
    } else {
      (absl::ascii_isdigit(word[0]) ? time.numbers : time.words).push_back(word);
    }
  }
  return time;
}

// Nothing if there is no such day. A year of two digits is 2020 or later.
std::optional<absl::CivilDay> DayOf(const std::string& year, int month, const std::string& day) {
  const bool is_short = year.size() == 2 && Integer(year) >= 20;
  const absl::CivilDay date(Integer(year) + (is_short ? 2000 : 0), month, Integer(day));
  if ((year.size() != 4 && !is_short) || date.year() < 1970 || date.month() != month ||
      date.day() != Integer(day)) {
    return std::nullopt;
  }
  return date;
}

// Each day that the numbers can mean, with the order of that reading.
std::map<absl::CivilDay, DateOrder> Readings(const WrittenTime& time, std::optional<int> month) {
  std::map<absl::CivilDay, DateOrder> days;
  const auto add = [&](std::optional<absl::CivilDay> day, DateOrder order) {
    if (day && !days.emplace(*day, order).second) days[*day] = DateOrder::kUnknown;
  };
  const std::vector<std::string>& n = time.numbers;
  if (month && n.size() == 2) {
    const bool year_first = n[0].size() == 4;
    add(DayOf(n[year_first ? 0 : 1], *month, n[year_first ? 1 : 0]), DateOrder::kUnknown);
  } else if (!month && n.size() == 1 && n[0].size() == 8) {
    add(DayOf(n[0].substr(0, 4), Integer(n[0].substr(4, 2)), n[0].substr(6)), DateOrder::kUnknown);
  } else if (!month && n.size() == 3) {
    add(DayOf(n[2], Integer(n[1]), n[0]), DateOrder::kDayFirst);
    if (time.has_points && !days.empty()) return days;
    add(DayOf(n[0], Integer(n[1]), n[2]), DateOrder::kUnknown);
    if (!time.has_points) add(DayOf(n[2], Integer(n[0]), n[1]), DateOrder::kMonthFirst);
  }
  return days;
}

absl::StatusOr<absl::CivilDay> ChooseDay(const WrittenTime& time, std::optional<int> month,
                                         DateOrder order) {
  const std::map<absl::CivilDay, DateOrder> days = Readings(time, month);
  if (days.empty()) return NoTime("it has no date with a day, a month and a year");
  for (const auto& [day, its_order] : days) {
    if (days.size() == 1 || (order != DateOrder::kUnknown && order == its_order)) return day;
  }
  const auto text = [](absl::CivilDay day) {
    return absl::FormatTime("%d %B %Y", absl::FromCivil(day, absl::UTCTimeZone()),
                            absl::UTCTimeZone());
  };
  return NoTime(absl::StrCat("the date is ambiguous: it can be ", text(days.begin()->first), " or ",
                             text(days.rbegin()->first)));
}

// Moodle's Dutch dates have an hour above 12 together with "PM".
std::optional<int> HourOf(const WrittenTime& time, std::optional<HalfOfDay> half) {
  const int hour = time.hour.value_or(0);
  if (hour > 24 || time.minute > 59 || time.second > 59) return std::nullopt;
  if (hour == 24 && time.minute + time.second > 0) return std::nullopt;
  if (!half || !time.hour) return hour;
  if (half == HalfOfDay::kAfternoon) return hour < 12 ? hour + 12 : hour;
  return hour > 12 ? std::nullopt : std::optional(hour % 12);
}

}  // namespace

DateOrder OrderOfDates(const std::vector<std::string>& texts) {
  std::set<DateOrder> proven;
  for (const std::string& text : texts) {
    const WrittenTime time = SplitTime(text);
    const auto days = Readings(time, std::nullopt);
    if (days.size() == 1 && !time.has_points) proven.insert(days.begin()->second);
  }
  proven.erase(DateOrder::kUnknown);
  return proven.size() == 1 ? *proven.begin() : DateOrder::kUnknown;
}

absl::StatusOr<TimeSpan> ParseTime(std::string_view text, DateOrder order) {
  constexpr char kUnixTime[] = R"(@?(1\d{9})( [-+]\d{4})?)";
  if (const MatchGroups parts = MatchWhole(kUnixTime, std::string(text)); !parts.empty()) {
    return TimeSpan{.first_second = Integer(parts[1]), .last_second = Integer(parts[1])};
  }
  const WrittenTime time = SplitTime(text);
  const std::set<DateWords> meanings = ReadDateWords(time.words);
  if (meanings.empty())
    return NoTime("it contains a word that is neither a month nor an unambiguous time zone");
  if (meanings.size() > 1) return NoTime("its words mean different dates in different languages");
  ASSIGN_OR_RETURN(const auto day, ChooseDay(time, meanings.begin()->month, order));
  const std::optional<int> hour = HourOf(time, meanings.begin()->half);
  if (!hour) return NoTime("the time of day is invalid");
  absl::TimeZone zone = absl::LocalTimeZone();
  if (!time.zone.empty() && !absl::LoadTimeZone(time.zone, &zone)) {
    return NoTime(absl::StrCat("this machine does not know the time zone ", time.zone));
  }
  if (time.offset) zone = absl::FixedTimeZone(*time.offset);
  const absl::CivilSecond first(day.year(), day.month(), day.day(), *hour, time.minute,
                                time.second);
  const int seconds = !time.hour ? 24 * 60 * 60 : time.second == 0 ? 60 : 1;
  return TimeSpan{.first_second = absl::ToUnixSeconds(absl::FromCivil(first, zone)),
                  .last_second = absl::ToUnixSeconds(absl::FromCivil(first + (seconds - 1), zone)),
                  .zone = zone};
}

std::optional<absl::TimeZone> ZoneNamed(const std::string& name) {
  // Abseil also takes a path, and "localtime" for the machine's zone.
  if (name.empty() || !absl::ascii_isupper(name.front())) return std::nullopt;
  absl::TimeZone zone;
  return absl::LoadTimeZone(name, &zone) ? std::optional(zone) : std::nullopt;
}

std::string ZoneText(absl::TimeZone zone) {
  const auto offset = [&](int month) {
    const absl::CivilMonth now = absl::ToCivilMonth(absl::Now(), zone);
    return absl::FormatTime("%Ez", absl::FromCivil(absl::CivilMonth(now.year(), month), zone),
                            zone);
  };
  return absl::StrCat(offset(1), "/", offset(7));
}

std::string TimeText(int64_t unix_time) {
  return absl::FormatTime("%Y-%m-%d %H:%M", absl::FromUnixSeconds(unix_time),
                          absl::LocalTimeZone());
}

}  // namespace grading
