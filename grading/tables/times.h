// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads dates and times as people, spreadsheets and course platforms write them:
//
//   2026-10-01 23:59      2026-10-01T23:59:30+02:00      1.10.2026 23:59 Europe/Berlin
//   10/15/2026 11:59 PM   Samstag, 3. Oktober 2026, 12:00      Thu Oct 1 20:00:00 2026 -0700
//
// A time without a zone is in the zone of this process (gradebook/policy/time_zone.h).

#ifndef RAFTLAB_GRADING_TABLES_TIMES_H_
#define RAFTLAB_GRADING_TABLES_TIMES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace grading {

// A written time stands for a span: "23:59" for that whole minute, and a date for that whole day.
// "23:59:00" is a whole minute too, because spreadsheets add those zeros. Both ends are Unix times.
struct TimeSpan {
  int64_t first_second = 0;
  int64_t last_second = 0;
  absl::TimeZone zone = absl::LocalTimeZone();
};

// The order of day and month in a date such as 10/01/2026.
enum class DateOrder { kUnknown, kDayFirst, kMonthFirst };

// The order that the dates of one column prove: 10/15/2026 can only begin with the month.
DateOrder OrderOfDates(const std::vector<std::string>& texts);

// An error is InvalidArgument. Its message continues a sentence, and has the cause and the way out.
absl::StatusOr<TimeSpan> ParseTime(std::string_view text, DateOrder order = DateOrder::kUnknown);

// "2026-10-01 23:59", in the zone of this process.
std::string TimeText(int64_t unix_time);

// The zone's offsets in January and July: "+01:00/+02:00".
std::string ZoneText(absl::TimeZone zone = absl::LocalTimeZone());

// Nothing unless this machine has a zone with this name, such as "Europe/Berlin".
std::optional<absl::TimeZone> ZoneNamed(const std::string& name);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_TIMES_H_
