// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/rating.h"

#include <algorithm>
#include <cmath>
#include <string>

namespace grading {
namespace {

// A platform's extension is for its own assignment, and for the stages that are due with it.
std::optional<UnixTime> ExtendedDeadline(const std::string& stage,
                                         const std::vector<Attempt>& attempts,
                                         const LatePolicyOfStudent& terms) {
  const std::optional<UnixTime> usual = terms.DeadlineOf(stage);
  if (!usual) return std::nullopt;
  std::optional<UnixTime> deadline = usual;
  for (const Attempt& it : attempts) {
    if (it.is_for_later || terms.DeadlineOf(it.receipt.assignment) > usual) continue;
    deadline = std::max(deadline, it.receipt.extension);
  }
  return deadline;
}

// The same files keep their first time.
std::optional<UnixTime> FirstTime(const std::vector<Attempt>& attempts, const Attempt& attempt) {
  std::optional<UnixTime> time = attempt.time;
  if (!attempt.is_graded || attempt.result->digest.empty()) return time;
  for (const Attempt& it : attempts) {
    const bool has_same_files = it.is_graded && it.result->digest == attempt.result->digest;
    if (has_same_files && it.time) time = std::min(time, it.time);
  }
  return time;
}

// Is there a sign that an attempt without a time is late?
bool MayBeLate(const Attempt& it, const Due& due, bool follows_late) {
  // Without a deadline, only the platform's mark is left, and ranks have settled the order already.
  if (!due.deadline) return it.receipt.late && !it.receipt.rank;
  if (it.receipt.late || it.is_for_later) return true;
  // Canvas numbers its uploads, and its mark has the last word: the student may have an extension.
  return follows_late && !it.receipt.number;
}

void AddCost(const Due& due, const LatePolicyOfStudent& terms, Rated* it) {
  it->days = due.LateDays(it->time);
  it->is_closed = due.IsClosed(it->time);
  if (it->is_closed) {
    it->percent = 100;
    return;
  }
  it->is_ours = it->days > 0 && it->receipt.has_our_solution;
  // A small gain for an old stage must not use up the free days of the new one.
  if (!it->is_for_later) it->free_days = std::min(it->days, terms.free_days);
  it->percent = std::min(100.0, (it->days - it->free_days) * terms.percent_a_day);
}

}  // namespace

double Due::LateDays(std::optional<UnixTime> time) const {
  if (!deadline || !time || *time - grace_seconds <= *deadline) return 0;
  const auto civil = [this](UnixTime unix_time) {
    return absl::ToCivilSecond(absl::FromUnixSeconds(unix_time), zone);
  };
  const auto seconds = static_cast<double>(civil(*time - grace_seconds) - civil(*deadline));
  return std::max(1.0, std::ceil(seconds / (24 * 60 * 60)));
}

bool Due::IsClosed(std::optional<UnixTime> time) const {
  return last_day && time && *time - grace_seconds > std::max(last_day, deadline);
}

Due DueOf(const std::vector<Attempt>& attempts, const LatePolicyOfStudent& terms,
          const LatePolicy& policy) {
  const std::string& stage = attempts.front().result->stage();
  Due due = {.deadline = ExtendedDeadline(stage, attempts, terms),
             .grace_seconds = terms.grace_seconds};
  if (terms.zones.contains(stage)) due.zone = terms.zones.at(stage);
  if (!policy.uses_zone_of_deadline) due.zone = absl::LocalTimeZone();
  if (terms.last_days.contains(stage)) due.last_day = terms.last_days.at(stage);
  if (!due.deadline) due.deadline = due.last_day;
  return due;
}

Rated AtItsOwnTime(const Rated& rated, const Due& due, const LatePolicyOfStudent& terms) {
  Rated it = {static_cast<const Attempt&>(rated)};
  if (it.written == nullptr) it.time = it.receipt.time;
  it.is_after = rated.is_after;
  AddCost(due, terms, &it);
  return it;
}

std::vector<Rated> Rate(const std::vector<Attempt>& attempts, const Due& due,
                        const LatePolicyOfStudent& terms) {
  std::vector<Rated> rated;
  bool follows_late = false;
  for (const Attempt& attempt : attempts) {
    Rated& it = rated.emplace_back(Rated{attempt});
    it.is_after = due.LateDays(it.time) > 0;
    it.time = FirstTime(attempts, attempt);
    it.is_unclear = !it.time && MayBeLate(it, due, follows_late);
    AddCost(due, terms, &it);
    follows_late |= it.is_after || it.is_unclear;
  }
  return rated;
}

}  // namespace grading
