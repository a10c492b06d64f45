// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/lateness.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/civil_time.h"
#include "absl/time/time.h"
#include "grading/reports/grade_view.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/times.h"

namespace grading {
namespace {

// A hand-in so many days from its deadline suggests a wrong year.
constexpr int kImplausibleDays = 150;

// An attempt with its cost.
struct Rated : Attempt {
  bool is_after = false;    // it came after the deadline, even if its files were there before
  bool is_unclear = false;  // it has no time, and may well be late
  double days = 0;          // begun late days
  double free_days = 0;
  double percent = 0;  // that the late days cost

  double earned() const { return is_graded ? result->sheet.stages[0].points : 100; }
  double points() const { return earned() * (100 - percent) / 100; }
};

// Days follow the clock on the wall, so the change to summer time adds no late day.
double LateDays(std::optional<int64_t> deadline, int64_t time) {
  if (!deadline || time <= *deadline) return 0;
  const auto civil = [](int64_t unix_time) {
    return absl::ToCivilSecond(absl::FromUnixSeconds(unix_time), absl::LocalTimeZone());
  };
  const auto seconds = static_cast<double>(civil(time) - civil(*deadline));
  return std::max(1.0, std::ceil(seconds / (24 * 60 * 60)));
}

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

// Of the commits that cost the same, only the last one stays.
void DropEarlierCommits(std::optional<int64_t> deadline, const LateTerms& terms,
                        std::vector<Attempt>* attempts) {
  const double most_days =
      terms.percent_a_day > 0 ? std::ceil(terms.free_days + 100 / terms.percent_a_day) : 1;
  std::set<std::tuple<std::string, std::string, double>> seen;
  std::vector<Attempt> kept;
  for (auto it = attempts->rbegin(); it != attempts->rend(); ++it) {
    const double days = std::min(most_days, LateDays(deadline, it->time));
    if (it->is_commit() && !seen.emplace(it->origin().submission, it->arrival.ref, days).second) {
      continue;
    }
    kept.push_back(*it);
  }
  attempts->assign(kept.rbegin(), kept.rend());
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

std::vector<Rated> Rate(const std::vector<Attempt>& attempts, std::optional<int64_t> deadline,
                        const LateTerms& terms) {
  std::vector<Rated> rated;
  bool follows_late = false;
  for (const Attempt& attempt : attempts) {
    Rated& it = rated.emplace_back(Rated{attempt});
    it.is_after = LateDays(deadline, it.time) > 0;
    it.time = FirstTime(attempts, attempt);
    // Canvas's mark has the last word about an upload: the student may have got an extension.
    const bool has_mark = it.arrival.number != 0 && !it.arrival.converted;
    const bool is_late = it.arrival.late && (deadline || !it.arrival.converted);
    it.is_unclear = it.time == 0 && (is_late || (deadline && it.is_for_later) ||
                                     (follows_late && deadline && !has_mark));
    it.days = LateDays(deadline, it.time);
    // A small gain for an old stage must not use up the free days of the new one.
    it.free_days = it.is_for_later ? 0 : std::min(it.days, terms.free_days);
    it.percent = std::min(100.0, (it.days - it.free_days) * terms.percent_a_day);
    follows_late |= it.is_after || it.is_unclear;
  }
  return rated;
}

// Has the student put `later` in the place of `earlier`?
bool Replaces(const Rated& later, const Rated& earlier) {
  if (later.is_unclear || !IsKnownToFollow(later, earlier)) return false;
  if (later.arrival.converted) return !later.is_after && !earlier.is_after && !earlier.is_unclear;
  if (later.is_after || later.is_for_later || later.is_commit() || later.arrival.draft)
    return false;
  return later.arrival.chosen != 0 || (!earlier.is_after && !earlier.is_unclear);
}

const Rated& Best(const std::vector<Rated>& all) {
  // Nobody knows the points of an attempt that the framework could not grade.
  for (const Rated& it : all) {
    const bool is_old = &it != &all.back() && (it.time != 0 || it.arrival.converted);
    if (it.is_fault() && !is_old) return it;
  }
  const Rated* best = nullptr;
  for (const bool is_after : {false, true}) {
    for (auto it = all.begin(); it != all.end(); ++it) {
      const auto replaces = [&](const Rated& later) { return Replaces(later, *it); };
      if (it->is_after != is_after || it->is_unclear || std::any_of(it + 1, all.end(), replaces)) {
        continue;
      }
      const bool wins_a_tie = !is_after && best != nullptr && it->points() == best->points() &&
                              (!it->is_for_later || best->is_for_later);
      if (best == nullptr || it->points() > best->points() || wins_a_tie) best = &*it;
    }
  }
  if (best != nullptr) return *best;
  const auto own = std::ranges::find(all.rbegin(), all.rend(), false, &Rated::is_for_later);
  return own == all.rend() ? all.back() : *own;
}

std::string DaysText(double days) {
  return days == 1 ? "1 day" : absl::StrCat(Number(days), " days");
}

Change LateChange(const Rated& attempt) {
  std::string why = absl::StrCat(DaysText(attempt.days), " late");
  if (attempt.free_days > 0)
    absl::StrAppend(&why, ", ", Number(attempt.free_days), " of them free");
  if (attempt.percent > 0) absl::StrAppend(&why, ": ", Number(attempt.percent), "% of the points");
  return {why, -attempt.earned() * attempt.percent / 100};
}

// Folders with a name such as "lab2" may be those of two students.
bool MayBeTwoStudents(const Rated& a, const Rated& b) {
  if (a.origin().submission != b.origin().submission) {
    return a.arrival.assignment == b.arrival.assignment && (a.time == 0 || b.time == 0);
  }
  std::set<std::string> labs;
  for (const TakenFile& file : a.result->files) labs.insert(ParentOf(file.path));
  return a.result->owners.empty() && a.result->source != b.result->source &&
         !MayNameAStudent(a.origin().submission, labs);
}

// Says why another submission does not count.
Finding PassedOver(const Rated& other, const Rated& chosen) {
  const Origin& origin = other.origin();
  const std::string text = absl::StrCat(
      "Another submission of ", origin.stage, " (",
      other.arrival.commit.empty() ? "" : "commit " + other.arrival.commit.substr(0, 12) + ", ",
      origin.files.empty() ? "no files" : "files " + origin.files.substr(0, 12),
      other.time == 0 ? "" : ", " + TimeText(other.time), ") earns ", Number(other.points()),
      " points", other.days > 0 ? " after " + DaysText(other.days) + " of lateness" : "");
  if (other.is_unclear && other.points() > chosen.points()) {
    return {Finding::Severity::kWarning, kLateWithoutTime,
            text + ". It may be late, and its time is unknown, so it does not count yet."};
  }
  if (MayBeTwoStudents(other, chosen)) {
    return {Finding::Severity::kWarning, kAmbiguous,
            text + ", and does not count. Only a name says that both are of one student."};
  }
  const bool has_order =
      &other < &chosen ? IsKnownToFollow(chosen, other) : IsKnownToFollow(other, chosen);
  const bool is_rival = !has_order && other.arrival.assignment == chosen.arrival.assignment &&
                        other.points() != chosen.points();
  return {Finding::Severity::kNote, is_rival ? kNoOrder : "other-submission",
          text + ", and does not count."};
}

std::vector<Finding> FindingsOfTime(const Rated& chosen, std::optional<int64_t> deadline) {
  const std::string& stage = chosen.origin().stage;
  if (chosen.time == 0 && chosen.arrival.late) {
    return {{Finding::Severity::kWarning, kLateWithoutTime,
             absl::StrCat("The platform says that ", stage,
                          " is late, but not when it was handed in: write the time into "
                          "deadlines.csv.")}};
  }
  if (!deadline) return {};
  if (chosen.time == 0) {
    return {{Finding::Severity::kNote, kNoTime,
             absl::StrCat("The time of the submission is unknown, so ", stage,
                          " counts as punctual.")}};
  }
  if (std::max(chosen.days, LateDays(chosen.time, *deadline)) < kImplausibleDays) return {};
  return {
      {Finding::Severity::kWarning, kImplausible,
       absl::StrCat(stage, " was handed in at ", TimeText(chosen.time), ", and its deadline is ",
                    TimeText(*deadline), ". Is one of these dates wrong?")}};
}

std::vector<Finding> FindingsOfChoice(const std::vector<Rated>& all, const Rated& chosen) {
  std::vector<Finding> findings = chosen.arrival.doubts;
  bool is_draft = true;
  std::set<std::string> seen = {chosen.origin().files};
  for (const Rated& other : all) {
    if (other.origin().files == chosen.origin().files) is_draft &= other.arrival.draft;
    if (!other.is_fault() && seen.insert(other.origin().files).second) {
      findings.push_back(PassedOver(other, chosen));
    }
  }
  if (is_draft) {
    findings.push_back({Finding::Severity::kWarning, kDraft,
                        "The platform says that the files are a draft, and were not submitted."});
  }
  return findings;
}

NeededCommit CommitOf(const Attempt& it) {
  return {it.origin().submission, it.arrival.commit, it.origin().stage};
}

}  // namespace

Choice ChooseSubmission(const std::vector<Grade>& results, LateTerms* terms) {
  std::vector<Attempt> attempts = AttemptsOf(results, *terms);
  Choice choice;
  for (const Attempt& it : attempts) {
    if (it.written != nullptr) choice.written[it.written] = FilesWord(it.result);
  }
  const std::string& stage = results[0].origins[0].stage;
  const std::optional<int64_t> deadline = ExtendedDeadline(attempts, *terms);
  DropEarlierCommits(deadline, *terms, &attempts);
  const Rated hope = Best(Rate(attempts, deadline, *terms));
  std::erase_if(attempts, [](const Attempt& it) { return !it.is_graded; });
  const std::vector<Rated> all = Rate(attempts, deadline, *terms);
  const Rated& chosen = Best(all);
  std::vector<Finding> findings = FindingsOfChoice(all, chosen);
  std::ranges::move(FindingsOfTime(chosen, deadline), std::back_inserter(findings));
  if (deadline != terms->DeadlineOf(stage)) {
    findings.push_back({Finding::Severity::kNote, "extension",
                        absl::StrCat("The platform has extended the deadline of ", stage, " to ",
                                     TimeText(deadline.value_or(0)), ".")});
  }
  for (const Rated& it : all) {
    if (it.is_commit() && !chosen.is_fault()) choice.commits.push_back(CommitOf(it));
  }
  if (!hope.is_graded) {
    choice.commits.push_back(CommitOf(hope));
    findings.push_back({Finding::Severity::kWarning, kUngradedCommit,
                        absl::StrCat("The commit ", hope.arrival.commit.substr(0, 12), " of ",
                                     TimeText(hope.time), " may count for ", stage,
                                     ", but is not graded. Grade the repository again.")});
  }
  Grade& result = choice.result = *chosen.result;
  for (Finding& finding : findings) {
    finding.stages = {stage};
    result.findings.push_back(std::move(finding));
  }
  Origin& origin = result.origins[0];
  origin.arrivals.clear();
  origin.seeds = result.results.seeds;
  origin.handed_in = chosen.time;
  origin.assignment = chosen.arrival.assignment;
  origin.late = chosen.arrival.late;
  origin.commit = chosen.arrival.commit;
  origin.late_days = chosen.days;
  if (chosen.days > 0 && !chosen.is_fault()) {
    result.sheet.stages[0].changes.push_back(LateChange(chosen));
    terms->free_days -= chosen.free_days;
  }
  return choice;
}

}  // namespace grading
