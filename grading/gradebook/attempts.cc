// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/attempts.h"

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "runner/system/sort.h"

namespace grading {
namespace {

// The moment at which a hand-in became the student's current one. A student makes an older hand-in
// active after the newer one has come, so at the same time the chosen one is the later one.
std::pair<std::optional<UnixTime>, bool> MomentOf(const Receipt& it) {
  return {std::max(it.time, it.chosen), it.chosen.has_value()};
}

// ---- The order of two attempts. The first of these comparisons that is not equal decides. ----

std::weak_ordering ByMoment(const Attempt& a, const Attempt& b) {
  return MomentOf(a.receipt) <=> MomentOf(b.receipt);
}

std::weak_ordering ByRankOrNumber(const Attempt& a, const Attempt& b) {
  const Receipt &x = a.receipt, &y = b.receipt;
  if (x.rank && y.rank) return x.rank <=> y.rank;
  if (x.rank) return std::weak_ordering::less;
  if (y.rank) return std::weak_ordering::greater;
  return x.number <=> y.number;
}

std::weak_ordering ByAssignment(const Attempt& a, const Attempt& b) { return a.place <=> b.place; }

// A row "handed in" may have given some attempts a time. Those that still have none come last.
std::weak_ordering ByKnownTime(const Attempt& a, const Attempt& b) {
  return a.time.value_or(INT64_MAX) <=> b.time.value_or(INT64_MAX);
}

// No fact shows the order. The better attempt comes last, and the other fields only make the order
// independent of the gradings: ExplainChoice() names the rivals of such a tie.
bool PrecedesWithoutFacts(const Attempt& a, const Attempt& b) {
  const double points_a = a.result->score.points, points_b = b.result->score.points;
  if (points_a != points_b) return points_a < points_b;
  const auto identity = [](const Attempt& it) {
    return std::tie(it.result->submission, it.result->digest, it.receipt.late, it.receipt.draft);
  };
  return identity(a) < identity(b);
}

void SortAttempts(std::vector<Attempt>* attempts) {
  std::vector comparisons = {ByRankOrNumber, ByAssignment, ByKnownTime};
  // A comparison of only some attempts by their moments would not be transitive.
  const auto has_moment = [](const Attempt& it) { return it.receipt.time.has_value(); };
  if (std::ranges::all_of(*attempts, has_moment)) comparisons.insert(comparisons.begin(), ByMoment);
  Sort(*attempts, [&](const Attempt& a, const Attempt& b) {
    for (const auto compare : comparisons) {
      if (const std::weak_ordering order = compare(a, b); std::is_neq(order)) {
        return std::is_lt(order);
      }
    }
    return PrecedesWithoutFacts(a, b);
  });
}

// ---- Repositories. ----

// The graded commit whose receipt has the newest history. If one commit was graded twice, today's
// policy marks the newer receipt.
Attempt TipOf(const std::vector<Attempt>& commits) {
  return *std::ranges::max_element(commits, {}, [](const Attempt& it) {
    const Receipt& receipt = it.receipt;
    return std::tuple(!receipt.history.empty(), receipt.time, receipt.number,
                      receipt.policy == LatePolicy(), it.place);
  });
}

// Returns the graded commits of one branch or tag, and all other commits of its history. They get
// the assignment of the first grading, because a repository serves for all later ones too.
std::vector<Attempt> WholeHistory(std::vector<Attempt> commits) {
  const Attempt tip = TipOf(commits);
  const std::vector<Commit>& history = tip.receipt.history;
  const Attempt first = std::ranges::min(commits, {}, &Attempt::place);
  for (const Commit& commit : history) {
    const auto is_it = [&](const Attempt& it) { return it.receipt.commit == commit.id; };
    if (std::ranges::any_of(commits, is_it)) continue;
    const Receipt receipt = {.time = UnlessZero(commit.time),
                             .number = UnlessZero(commit.number),
                             .commit = commit.id,
                             .ref = tip.receipt.ref};
    commits.push_back(
        {.result = tip.result, .receipt = receipt, .is_graded = false, .time = receipt.time});
  }
  for (Attempt& it : commits) {
    const auto known = std::ranges::find(history, it.receipt.commit, &Commit::id);
    // Nothing follows a graded commit that a rebase has removed.
    it.dates = known != history.end() ? *known : Commit{.followed = INT32_MAX};
    it.receipt.assignment = first.receipt.assignment;
    it.place = first.place;
    it.receipt.doubts = tip.receipt.doubts;
    it.receipt.history.clear();
  }
  return commits;
}

// Adds the commits that are not graded.
void AddHistories(std::vector<Attempt>* attempts) {
  using BySubmissionAnd = std::map<std::pair<std::string, std::string>, std::vector<Attempt>>;
  BySubmissionAnd by_ref;
  for (const Attempt& it : *attempts) {
    if (it.is_commit()) by_ref[{it.result->submission, it.receipt.ref}].push_back(it);
  }
  std::erase_if(*attempts, [](const Attempt& it) { return it.is_commit(); });
  BySubmissionAnd by_assignment;
  for (const auto& [key, graded] : by_ref) {
    const std::vector<Attempt> commits = WholeHistory(graded);
    std::vector<Attempt>& kept = by_assignment[{key.first, commits.front().receipt.assignment}];
    // A named branch or tag replaces HEAD, which comes first here.
    std::erase_if(kept, [](const Attempt& it) { return it.receipt.ref == "HEAD"; });
    kept.insert(kept.end(), commits.begin(), commits.end());
  }
  for (const auto& [key, kept] : by_assignment) {
    attempts->insert(attempts->end(), kept.begin(), kept.end());
  }
}

// ---- Facts that only all attempts together show. ----

// If a hand-in is still active after a newer one has come, the student has chosen it.
void MarkChoices(std::vector<Attempt>* attempts) {
  Sort(*attempts, {},
       [](const Attempt& it) { return it.receipt.active ? it.receipt.active->last_upload : 0; });
  for (Attempt& attempt : *attempts) {
    Receipt& it = attempt.receipt;
    const auto is_passed_over = [&](const Attempt& other) {
      if (!AreInOneExport(attempt, other)) return false;
      const auto moment = MomentOf(other.receipt);
      return MomentOf(it) < moment && moment.first < it.active->last_upload;
    };
    if (std::ranges::any_of(*attempts, is_passed_over)) it.chosen = it.active->last_upload;
  }
}

void MarkLaterAssignments(const LatePolicyOfStudent& terms, std::vector<Attempt>* attempts) {
  const Attempt* first = &attempts->front();
  for (const Attempt& it : *attempts) {
    // The repository of a later assignment may begin with an old commit of its template.
    if (it.is_commit() && it.place < first->place) first = &it;
  }
  const std::string& own = first->receipt.assignment;
  const std::optional<UnixTime> deadline = terms.DeadlineOf(own);
  for (Attempt& attempt : *attempts) {
    const bool is_due_with_first =
        deadline && deadline == terms.DeadlineOf(attempt.receipt.assignment);
    attempt.is_for_later = attempt.place > first->place && !is_due_with_first;
  }
}

// A new row is about the stage's own assignment, and most likely about a time that was missing.
const StoredResult* MeantByNewRow(const std::vector<Attempt>& attempts) {
  const auto likelihood = [](const Attempt& it) {
    return std::tuple(it.is_graded, !it.is_for_later, !it.time, it.receipt.late, &it);
  };
  return std::ranges::max_element(attempts, {}, likelihood)->result;
}

// Canvas says that this upload is on time, and the same code came again late, with a new document. A row
// then dates only the late one.
bool PrecedesLateDocument(const Attempt& punctual, const std::vector<Attempt>& attempts) {
  if (!punctual.receipt.number || punctual.receipt.time || punctual.receipt.late) return false;
  return std::ranges::any_of(attempts, [&](const Attempt& it) {
    return it.result == punctual.result && it.receipt.late &&
           HasNewDocument(it.receipt, punctual.receipt);
  });
}

// The rows that know their files come first, so that a new row takes a time that is still missing.
void UseWrittenTimes(const LatePolicyOfStudent& terms, std::vector<Attempt>* attempts) {
  for (const bool is_new : {false, true}) {
    const StoredResult* meant = MeantByNewRow(*attempts);
    for (const PolicyRow* rule : terms.handed_in) {
      if (rule->stage != meant->stage() || rule->files.empty() != is_new) continue;
      for (Attempt& it : *attempts) {
        const bool is_meant =
            is_new ? it.result->digest == meant->digest : rule->IsAbout(it.result);
        // Of two rows about the same files, the lower one holds. All rules are in one list.
        const bool has_lower_row = it.written != nullptr && it.written > rule;
        if (!it.is_graded || !is_meant || has_lower_row || PrecedesLateDocument(it, *attempts))
          continue;
        it.time = rule->time;
        it.written = rule;
      }
    }
  }
}

}  // namespace

std::vector<Attempt> AttemptsOf(const std::vector<StoredResult>& results,
                                const LatePolicyOfStudent& terms) {
  std::vector<Attempt> attempts;
  for (const StoredResult& result : results) {
    for (const Receipt& receipt : result.receipts) {
      Attempt attempt = {.result = &result, .receipt = receipt, .time = receipt.time};
      terms.assignments->Label(&attempt.receipt);
      attempt.place = terms.assignments->PlaceOf(attempt.receipt.assignment);
      attempts.push_back(std::move(attempt));
    }
  }
  AddHistories(&attempts);
  MarkChoices(&attempts);
  SortAttempts(&attempts);
  MarkLaterAssignments(terms, &attempts);
  UseWrittenTimes(terms, &attempts);
  SortAttempts(&attempts);  // the written times may change the order
  return attempts;
}

LatePolicy PolicyOf(const std::vector<StoredResult>& results) {
  const LatePolicy first = results.front().receipts.front().policy;
  for (const StoredResult& result : results) {
    for (const Receipt& receipt : result.receipts) {
      if (receipt.policy != first) return {};
    }
  }
  return first;
}

bool AreInOneExport(const Attempt& a, const Attempt& b) {
  const Receipt &x = a.receipt, &y = b.receipt;
  if (!x.active || !y.active) return false;
  return x.assignment == y.assignment && x.active->assignment == y.active->assignment;
}

bool IsKnownToFollow(const Attempt& later, const Attempt& earlier) {
  const Receipt &a = earlier.receipt, &b = later.receipt;
  if (b.rank) return true;
  if (a.time && b.time) return MomentOf(a) < MomentOf(b);
  if (a.rank) return b.time || b.number;
  return a.number && a.number < b.number;
}

}  // namespace grading
