// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/attempts.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "grading/term/arrival_set.h"

namespace grading {
namespace {

// A student chooses an older hand-in after the newer one has come.
std::pair<int64_t, bool> MomentOf(const Arrival& it) {
  return {std::max(it.time, it.chosen), it.chosen != 0};
}

void SortAttempts(std::vector<Attempt>* attempts) {
  const bool have_times =
      std::ranges::all_of(*attempts, [](const Attempt& it) { return it.arrival.time != 0; });
  std::ranges::sort(*attempts, {}, [&](const Attempt& it) {
    const Arrival& arrival = it.arrival;
    return std::tuple(MomentOf(have_times ? arrival : Arrival()), !arrival.converted,
                      arrival.number, arrival.assignment, it.time == 0, it.time,
                      it.result->sheet.stages[0].points, it.origin().submission, it.origin().files,
                      arrival.late, arrival.draft);
  });
}

// Adds the commits that are not graded. A repository serves for the assignment of its first grading.
void AddHistories(std::vector<Attempt>* attempts) {
  std::map<std::pair<std::string, std::string>, std::vector<Attempt>> by_ref;
  for (const Attempt& it : *attempts) {
    if (it.is_commit()) by_ref[{it.origin().submission, it.arrival.ref}].push_back(it);
  }
  std::erase_if(*attempts, [](const Attempt& it) { return it.is_commit(); });
  std::map<std::pair<std::string, std::string>, std::vector<Attempt>> by_assignment;
  for (auto& [key, commits] : by_ref) {
    const Attempt last = *std::ranges::max_element(commits, {}, [](const Attempt& it) {
      const Arrival& arrival = it.arrival;
      return std::tuple(!arrival.history.empty(), arrival.time, arrival.number,
                        !arrival.is_of_format_6, arrival.assignment);
    });
    for (const Commit& commit : last.arrival.history) {
      const auto is_it = [&](const Attempt& it) { return it.arrival.commit == commit.id; };
      if (std::ranges::any_of(commits, is_it)) continue;
      commits.push_back({.result = last.result,
                         .arrival = {.assignment = last.arrival.assignment,
                                     .time = commit.time,
                                     .number = commit.number,
                                     .commit = commit.id,
                                     .ref = key.second},
                         .is_graded = false,
                         .time = commit.time});
    }
    std::string first = last.arrival.assignment;
    for (const Attempt& it : commits) first = std::min(first, it.arrival.assignment);
    std::vector<Attempt>& kept = by_assignment[{key.first, first}];
    // A named branch or tag replaces HEAD, which comes first here.
    std::erase_if(kept, [](const Attempt& it) { return it.arrival.ref == "HEAD"; });
    for (Attempt& it : commits) {
      const std::vector<Commit>& history = last.arrival.history;
      const auto known = std::ranges::find(history, it.arrival.commit, &Commit::id);
      // Nothing follows a graded commit that a rebase has removed.
      it.dates = known != history.end() ? *known : Commit{.followed = INT32_MAX};
      it.arrival.assignment = first;
      it.arrival.doubts = last.arrival.doubts;
      it.arrival.history.clear();
      kept.push_back(std::move(it));
    }
  }
  for (const auto& [key, kept] : by_assignment) {
    attempts->insert(attempts->end(), kept.begin(), kept.end());
  }
}

// If a hand-in is still active after a newer one has come, the student has chosen it.
void MarkChoices(std::vector<Attempt>* attempts) {
  std::ranges::sort(*attempts, {}, [](const Attempt& it) { return it.arrival.active.last_upload; });
  for (Attempt& attempt : *attempts) {
    Arrival& it = attempt.arrival;
    const auto is_passed_over = [&](const Attempt& other) {
      return AreInOneExport(attempt, other) && MomentOf(it) < MomentOf(other.arrival) &&
             MomentOf(other.arrival).first < it.active.last_upload;
    };
    if (std::ranges::any_of(*attempts, is_passed_over)) it.chosen = it.active.last_upload;
  }
}

void MarkLaterAssignments(const LateTerms& terms, std::vector<Attempt>* attempts) {
  std::string first = attempts->front().arrival.assignment;
  for (const Attempt& it : *attempts) {
    // The repository of a later assignment may begin with an old commit of its template.
    if (it.is_commit()) first = std::min(first, it.arrival.assignment);
  }
  const std::optional<int64_t> deadline = terms.DeadlineOf(first);
  for (Attempt& attempt : *attempts) {
    const std::string& assignment = attempt.arrival.assignment;
    attempt.is_for_later =
        assignment > first && !(deadline && deadline == terms.DeadlineOf(assignment));
  }
}

// A new row is about the stage's own assignment, and most likely about a time that was missing.
const Grade* MeantByNewRow(const std::vector<Attempt>& attempts) {
  return std::ranges::max_element(attempts, {},
                                  [](const Attempt& it) {
                                    return std::tuple(it.is_graded, !it.is_for_later, it.time == 0,
                                                      it.arrival.late, &it);
                                  })
      ->result;
}

void UseWrittenTimes(const LateTerms& terms, std::vector<Attempt>* attempts) {
  for (const bool is_new : {false, true}) {
    const Grade* meant = MeantByNewRow(*attempts);
    for (const Rule* rule : terms.handed_in) {
      if (rule->stage != meant->origins[0].stage || rule->files.empty() != is_new) continue;
      for (Attempt& it : *attempts) {
        const bool is_meant =
            is_new ? it.origin().files == meant->origins[0].files : rule->IsAbout(it.result);
        if (!it.is_graded || !is_meant) continue;
        it.time = rule->time;
        it.written = rule;
      }
    }
  }
}

}  // namespace

std::optional<int64_t> LateTerms::DeadlineOf(const std::string& stage) const {
  const auto found = deadlines.find(stage);
  return found == deadlines.end() ? std::nullopt : std::optional(found->second);
}

std::vector<Attempt> AttemptsOf(const std::vector<Grade>& results, const LateTerms& terms) {
  std::vector<Attempt> attempts;
  for (const Grade& result : results) {
    for (const Arrival& arrival : ArrivalsOf(result.origins[0])) {
      attempts.push_back({.result = &result, .arrival = arrival, .time = arrival.time});
    }
  }
  AddHistories(&attempts);
  MarkChoices(&attempts);
  SortAttempts(&attempts);
  MarkLaterAssignments(terms, &attempts);
  UseWrittenTimes(terms, &attempts);
  SortAttempts(&attempts);
  return attempts;
}

bool AreAllOld(const std::vector<Grade>& results) {
  return std::ranges::all_of(results, [](const Grade& result) {
    return std::ranges::all_of(result.origins[0].arrivals,
                               [](const Arrival& it) { return it.converted || it.is_of_format_6; });
  });
}

bool AreInOneExport(const Attempt& a, const Attempt& b) {
  return a.arrival.active.last_upload != 0 && b.arrival.active.last_upload != 0 &&
         a.arrival.assignment == b.arrival.assignment &&
         a.arrival.active.assignment == b.arrival.active.assignment;
}

bool IsKnownToFollow(const Attempt& later, const Attempt& earlier) {
  const Arrival &a = earlier.arrival, &b = later.arrival;
  if (b.converted) return true;
  if (a.time != 0 && b.time != 0) return MomentOf(a) < MomentOf(b);
  if (a.converted) return b.time != 0 || b.number != 0;
  return a.number != 0 && a.number < b.number;
}

}  // namespace grading
