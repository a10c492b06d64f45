// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/lateness.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/civil_time.h"
#include "absl/time/time.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/times.h"
#include "grading/term/choice_findings.h"
#include "grading/term/rating.h"

namespace grading {
namespace {

// So many earlier commits are tried in place of one that does not build.
constexpr int kMostRetreats = 5;

// Of the commits that cost the same, the last one of each line of work stays. With `is_old`, only
// the very last one does (AreAllOld).
std::vector<Attempt> WithoutEarlierCommits(const std::vector<Attempt>& attempts, const Due& due,
                                           const LateTerms& terms, bool is_old) {
  const double most_days =
      terms.percent_a_day > 0 ? std::ceil(terms.free_days + 100 / terms.percent_a_day) : 1;
  const auto cost = [&](int64_t time) {
    return due.IsClosed(time) ? most_days + 1 : std::min(most_days, due.LateDays(time));
  };
  struct Search {
    bool goes_on = true;
    int retreats = 0;
  };
  std::map<std::tuple<std::string, std::string, double>, Search> searches;
  std::vector<Attempt> kept;
  for (auto it = attempts.rbegin(); it != attempts.rend(); ++it) {
    if (it->is_commit()) {
      Search& search = searches[{it->origin().submission, it->arrival.ref, cost(it->time)}];
      const bool ends_a_line = !is_old && cost(it->dates.followed) > cost(it->time);
      if (!search.goes_on && !ends_a_line) continue;
      const bool is_useless =
          it->is_graded &&
          (!it->result->build.ok || (it->arrival.has_our_solution && cost(it->time) > 0));
      search.goes_on = !is_old && is_useless && ++search.retreats <= kMostRetreats;
    }
    kept.push_back(*it);
  }
  return {kept.rbegin(), kept.rend()};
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
      if (it->is_after != is_after || it->is_unclear || it->is_ours ||
          std::any_of(it + 1, all.end(), replaces)) {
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

NeededCommit CommitOf(const Attempt& it) {
  return {it.origin().submission, it.arrival.commit, it.origin().stage};
}

}  // namespace

Choice ChooseSubmission(const std::vector<Grade>& results, const LateTerms& terms) {
  const std::vector<Attempt> history = AttemptsOf(results, terms);
  Choice choice;
  for (const Attempt& it : history) {
    if (it.written != nullptr) choice.written[it.written] = FilesWord(it.result);
  }
  const std::string& stage = results[0].origins[0].stage;
  const bool is_old = AreAllOld(results);
  Due due = DueOf(history, terms);
  if (is_old) due.zone = absl::LocalTimeZone();
  std::vector<Attempt> attempts = WithoutEarlierCommits(history, due, terms, is_old);
  const std::vector<Rated> hopes = Rate(attempts, due, terms);
  const Rated& hope = Best(hopes);
  std::erase_if(attempts, [](const Attempt& it) { return !it.is_graded; });
  const std::vector<Rated> all = Rate(attempts, due, terms);
  const Rated& chosen = Best(all);
  choice.points = chosen.points();
  std::vector<Finding> findings = ExplainChoice(history, all, chosen, due);
  if (terms.deadlines.contains(stage) && due.deadline != terms.DeadlineOf(stage)) {
    findings.push_back({Finding::Severity::kNote, "extension",
                        absl::StrCat("The platform has extended the deadline of ", stage, " to ",
                                     TimeText(due.deadline.value_or(0)), ".")});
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
    choice.free_days = chosen.free_days;
    choice.fewest_free_days =
        is_old ? chosen.free_days : std::min(chosen.free_days, hopes[0].free_days);
  }
  return choice;
}

}  // namespace grading
