// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/choice.h"

#include <algorithm>
#include <cmath>
#include <compare>
#include <span>
#include <tuple>

#include "grading/gradebook/choice_findings.h"
#include "grading/gradebook/rating.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// ---- The rules that leave an attempt out. ----

bool IsPunctual(const Rated& it) { return !it.is_after && !it.is_unclear; }

// Only a punctual, confirmed upload to the same assignment can take the place of an earlier one.
bool CanReplace(const Rated& later, const Rated& earlier) {
  if (!IsPunctual(later) || !IsKnownToFollow(later, earlier)) return false;
  if (later.receipt.rank) return true;  // ranks know no assignments
  if (later.is_for_later || later.is_commit()) return false;
  return !later.receipt.draft;
}

// The attempts that came after `it`, which is an element of `all`.
std::span<const Rated> After(const Rated& it, const std::vector<Rated>& all) {
  return {&it + 1, all.data() + all.size()};
}

bool IsReplaced(const Rated& it, std::span<const Rated> later) {
  const auto replaces = [&](const Rated& other) { return CanReplace(other, it); };
  return IsPunctual(it) && std::ranges::any_of(later, replaces);
}

// At Gradescope, the student has made an older upload active again.
bool IsNoLongerActive(const Rated& it, std::span<const Rated> later) {
  return std::ranges::any_of(
      later, [&](const Rated& other) { return other.receipt.chosen && CanReplace(other, it); });
}

bool IsPossiblyLate(const Rated& it, std::span<const Rated>) { return it.is_unclear; }

bool IsOurSolution(const Rated& it, std::span<const Rated>) { return it.is_ours; }

struct Exclusion {
  const char* name;
  bool (*leaves_out)(const Rated& it, std::span<const Rated> later);
};

constexpr Exclusion kExclusions[] = {
    {"replaced", IsReplaced},
    {"no longer active", IsNoLongerActive},
    {"may be late", IsPossiblyLate},
    {"our solution", IsOurSolution},
};

// ---- The rules that prefer one of two attempts. The first rule that sees a difference decides. ----

// Each function returns `greater` if it prefers `a`. Both attempts are elements of one sorted list.

std::partial_ordering ByPoints(const Rated& a, const Rated& b) { return a.points() <=> b.points(); }

std::partial_ordering ByPunctuality(const Rated& a, const Rated& b) {
  return IsPunctual(a) <=> IsPunctual(b);
}

std::partial_ordering ByOwnAssignment(const Rated& a, const Rated& b) {
  if (!IsPunctual(a)) return std::partial_ordering::equivalent;
  return !a.is_for_later <=> !b.is_for_later;
}

// The last of the punctual attempts, or the first of the late ones.
std::partial_ordering ByNearness(const Rated& a, const Rated& b) {
  return IsPunctual(a) ? &a <=> &b : &b <=> &a;
}

struct Preference {
  const char* name;
  std::partial_ordering (*compare)(const Rated& a, const Rated& b);
};

constexpr Preference kPreferences[] = {
    {"most points", ByPoints},
    {"punctual", ByPunctuality},
    {"own assignment", ByOwnAssignment},
    {"nearest to the deadline", ByNearness},
};

bool IsPreferred(const Rated& a, const Rated& b) {
  for (const Preference& rule : kPreferences) {
    const std::partial_ordering order = rule.compare(a, b);
    if (std::is_neq(order)) return std::is_gt(order);
  }
  return false;
}

// ---- The choice. ----

// Nobody knows the points of an attempt that the framework could not grade. So it stands for the
// stage, unless another attempt is known to follow it.
const Rated* OpenFault(const std::vector<Rated>& all) {
  for (const Rated& it : all) {
    const bool has_a_place = it.time || it.receipt.rank;
    const bool is_followed = has_a_place && &it != &all.back();
    if (it.result->is_fault() && !is_followed) return &it;
  }
  return nullptr;
}

bool IsLeftOut(const Rated& it, const std::vector<Rated>& all) {
  return std::ranges::any_of(
      kExclusions, [&](const Exclusion& rule) { return rule.leaves_out(it, After(it, all)); });
}

std::vector<const Rated*> Ranking(const std::vector<Rated>& all) {
  if (const Rated* fault = OpenFault(all)) return {fault};
  std::vector<const Rated*> ranking;
  for (const Rated& it : all) {
    if (!IsLeftOut(it, all)) ranking.push_back(&it);
  }
  Sort(ranking, [](const Rated* a, const Rated* b) { return IsPreferred(*a, *b); });
  if (!ranking.empty()) return ranking;
  // All are left out. The last one of the stage's own assignment is shown, with its review flag.
  const auto own = std::ranges::find(all.rbegin(), all.rend(), false, &Rated::is_for_later);
  return {own == all.rend() ? &all.back() : &*own};
}

// ---- Repositories: only some commits compete, because each one costs a grading. ----

constexpr char kLastCommitRule[] = "last commit";

// Of the commits that cost the same, the last one of each line of work stays. If it does not build,
// or is late with our solution, the commits before it stay too.
std::vector<Attempt> WithoutEarlierCommits(const std::vector<Attempt>& attempts, const Due& due,
                                           const LatePolicyOfStudent& terms,
                                           const LatePolicy& policy) {
  const double most_days =
      terms.percent_a_day > 0 ? std::ceil(terms.free_days + 100 / terms.percent_a_day) : 1;
  const auto cost = [&](std::optional<UnixTime> time) {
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
      Search& search = searches[{it->result->submission, it->receipt.ref, cost(it->time)}];
      const bool ends_a_line =
          policy.grades_each_side_of_merge && cost(it->dates.followed) > cost(it->time);
      if (!search.goes_on && !ends_a_line) continue;
      const bool is_late_copy = it->receipt.has_our_solution && cost(it->time) > 0;
      const bool is_useless = it->is_graded && (!it->result->build.ok || is_late_copy);
      search.goes_on = is_useless && ++search.retreats <= policy.most_retreats;
    }
    kept.push_back(*it);
  }
  return {kept.rbegin(), kept.rend()};
}

NeededCommit CommitOf(const Attempt& it) {
  return {it.result->submission, it.receipt.commit, it.result->stage()};
}

double CoverableDays(const Rated& it) { return it.is_closed || it.is_for_later ? 0 : it.days; }

Choice ChoiceOf(const Rated& it, const Rated& first, const Due& due) {
  Choice choice = {.result = it.result,
                   .receipt = it.receipt,
                   .time = it.time,
                   .deadline = due.deadline,
                   .late_days = it.days,
                   .late_percent = it.percent,
                   .is_graded = it.is_graded,
                   .earned = it.earned()};
  if (it.days > 0 && !it.result->is_fault()) {
    choice.penalty = LateChange(it);
    choice.free_days = it.free_days;
    choice.first_late_days = std::min(CoverableDays(it), CoverableDays(first));
  }
  return choice;
}

// ---- A late document with the same code. The code is on time, unless the document's marks are worth the late days. ----

bool BringsOnlyDocument(const Rated& it, const std::vector<Choice>& better) {
  if (!it.is_after || it.is_for_later || it.result->digest.empty()) return false;
  const auto same = std::ranges::find(better, it.result->digest,
                                      [](const Choice& other) { return other.result->digest; });
  return same != better.end() && HasNewDocument(it.receipt, same->receipt);
}

// `late` has the attempt's own cost, and `explained` has all else.
Choice ForItsDocument(Choice late, const Choice& explained) {
  late.notices = explained.notices;
  late.written = explained.written;
  late.commits = explained.commits;
  late.is_for_document = true;
  return late;
}

}  // namespace

std::vector<Choice> RankVersions(const std::vector<StoredResult>& results,
                                 const LatePolicyOfStudent& terms) {
  const LatePolicy policy = PolicyOf(results);
  const std::vector<Attempt> history = AttemptsOf(results, terms);
  const Due due = DueOf(history, terms, policy);
  std::vector<Attempt> attempts = WithoutEarlierCommits(history, due, terms, policy);
  const std::vector<Rated> hopes = Rate(attempts, due, terms);
  std::erase_if(attempts, [](const Attempt& it) { return !it.is_graded; });
  const std::vector<Rated> graded = Rate(attempts, due, terms);

  std::vector<Choice> choices, for_documents;
  for (const Rated* chosen : Ranking(graded)) {
    const bool is_for_document = BringsOnlyDocument(*chosen, choices);
    Choice& choice = choices.emplace_back(ChoiceOf(*chosen, hopes.front(), due));
    choice.notices = ExplainChoice(history, graded, *chosen, due, terms);
    for (const Rated& it : graded) {
      if (it.is_commit() && !chosen->result->is_fault()) choice.commits.push_back(CommitOf(it));
      // Points decide nothing about an attempt that the student has withdrawn.
      const std::span<const Rated> later = After(it, graded);
      if (IsReplaced(it, later) || IsNoLongerActive(it, later)) continue;
      QuestionComparison(it, *chosen, &choice.notices);
    }
    for (const Attempt& it : history) {
      if (it.written != nullptr) choice.written[it.written] = FilesWord(it.result);
    }
    if (is_for_document) {
      const Rated late = AtItsOwnTime(*chosen, due, terms);
      for_documents.push_back(ForItsDocument(ChoiceOf(late, hopes.front(), due), choice));
      if (late.time == chosen->time) choices.pop_back();  // it would only repeat that choice
    }
  }
  // The ungraded commits take their places among the graded ones.
  auto place = choices.begin();
  for (const Rated* hope : Ranking(hopes)) {
    if (!hope->is_graded) {
      place = choices.insert(place, ChoiceOf(*hope, hopes.front(), due));
      place->notices = {UngradedCommit(*hope)};
      place->commits = {CommitOf(*hope)};
    }
    if (place != choices.end()) ++place;
  }
  choices.insert(choices.end(), for_documents.begin(), for_documents.end());
  return choices;
}

std::vector<std::string> NamesOfChoiceRules() {
  std::vector<std::string> names = {kLastCommitRule};
  for (const Exclusion& rule : kExclusions) names.emplace_back(rule.name);
  for (const Preference& rule : kPreferences) names.emplace_back(rule.name);
  return names;
}

}  // namespace grading
