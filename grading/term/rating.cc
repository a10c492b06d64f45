// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/rating.h"

#include <algorithm>
#include <cmath>
#include <string>

namespace grading {
namespace {

// A platform's extension is for its own assignment, and for the stages that are due with it.
std::optional<int64_t> ExtendedDeadline(const std::vector<Attempt>& attempts,
                                        const LateTerms& terms) {
  const std::optional<int64_t> usual = terms.DeadlineOf(attempts[0].origin().stage);
  std::optional<int64_t> deadline = usual;
  for (const Attempt& it : attempts) {
    if (!usual || it.is_for_later) continue;
    if (terms.DeadlineOf(it.arrival.assignment).value_or(*usual) > *usual) continue;
    deadline = std::max(*deadline, it.arrival.extension);
  }
  return deadline;
}

// The same files keep their first time.
int64_t FirstTime(const std::vector<Attempt>& attempts, const Attempt& attempt) {
  int64_t time = attempt.time;
  for (const Attempt& it : attempts) {
    const bool is_same = it.is_graded && attempt.is_graded && !it.origin().files.empty() &&
                         it.origin().files == attempt.origin().files;
    if (is_same && it.time != 0) time = std::min(time, it.time);
  }
  return time;
}

}  // namespace

double Due::LateDays(int64_t time) const {
  if (!deadline || time <= *deadline) return 0;
  const auto civil = [this](int64_t unix_time) {
    return absl::ToCivilSecond(absl::FromUnixSeconds(unix_time), zone);
  };
  const auto seconds = static_cast<double>(civil(time) - civil(*deadline));
  return std::max(1.0, std::ceil(seconds / (24 * 60 * 60)));
}

Due DueOf(const std::vector<Attempt>& attempts, const LateTerms& terms) {
  const std::string& stage = attempts[0].origin().stage;
  Due due = {.deadline = ExtendedDeadline(attempts, terms)};
  if (terms.zones.contains(stage)) due.zone = terms.zones.at(stage);
  if (terms.last_days.contains(stage)) due.last_day = terms.last_days.at(stage);
  if (!due.deadline) due.deadline = due.last_day;
  return due;
}

std::vector<Rated> Rate(const std::vector<Attempt>& attempts, const Due& due,
                        const LateTerms& terms) {
  std::vector<Rated> rated;
  bool follows_late = false;
  for (const Attempt& attempt : attempts) {
    Rated& it = rated.emplace_back(Rated{attempt});
    it.is_after = due.LateDays(it.time) > 0;
    it.time = FirstTime(attempts, attempt);
    // Canvas's mark has the last word about an upload: the student may have got an extension.
    const bool has_mark = it.arrival.number != 0 && !it.arrival.converted;
    const bool is_late = it.arrival.late && (due.deadline || !it.arrival.converted);
    it.is_unclear = it.time == 0 && (is_late || (due.deadline && it.is_for_later) ||
                                     (follows_late && due.deadline && !has_mark));
    it.days = due.LateDays(it.time);
    it.is_closed = due.IsClosed(it.time);
    it.is_ours = it.days > 0 && !it.is_closed && it.arrival.has_our_solution;
    // A small gain for an old stage must not use up the free days of the new one.
    it.free_days = it.is_for_later || it.is_closed ? 0 : std::min(it.days, terms.free_days);
    it.percent =
        it.is_closed ? 100 : std::min(100.0, (it.days - it.free_days) * terms.percent_a_day);
    follows_late |= it.is_after || it.is_unclear;
  }
  return rated;
}

}  // namespace grading
