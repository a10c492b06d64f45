// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/arrival_set.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "grading/reports/grade_view.h"
#include "grading/students/owners.h"

namespace grading {
namespace {

// The other fields are the newest download's facts about this arrival.
auto IdentityOf(const Arrival& it) {
  return std::tie(it.time, it.number, it.assignment, it.late, it.draft, it.chosen, it.extension,
                  it.converted, it.commit, it.ref);
}

bool HasAddress(const Grade& result) {
  return std::ranges::any_of(SendersOf(result.owners),
                             [](const Student& it) { return !it.email.empty(); });
}

}  // namespace

Arrival ArrivalOf(const SubmissionPath& from, Arrival git, const std::string& assignment) {
  git.assignment = assignment;
  if (!git.commit.empty() && from.handed_in == 0 && from.number == 0) return git;
  std::erase_if(git.doubts, [](const Finding& it) { return it.kind == kDoubtfulDate; });
  return {.assignment = assignment,
          .time = from.handed_in,
          .number = from.number,
          .late = from.late,
          .draft = from.draft,
          .chosen = from.chosen,
          .extension = from.extension,
          .commit = git.commit,
          .doubts = std::move(git.doubts),
          .active = from.active};
}

std::vector<Arrival> ArrivalsOf(const Origin& origin) {
  if (!origin.arrivals.empty()) return origin.arrivals;
  return {{.assignment = origin.assignment,
           .time = origin.handed_in,
           .number = origin.graded,
           .late = origin.late,
           .converted = true}};
}

void KeepArrivals(const Grade& stored, Grade* result) {
  std::vector<Arrival>& all = result->origins[0].arrivals;
  const std::vector<Arrival> old = ArrivalsOf(stored.origins[0]);
  // Only the converted arrival knows its place among other converted ones.
  std::erase_if(all, [&](const Arrival& it) {
    return it.time == 0 && std::ranges::any_of(old, [&](const Arrival& known) {
             return known.converted && known.assignment == it.assignment && known.late == it.late;
           });
  });
  for (const Arrival& known : old) {
    const auto same = std::ranges::find(all, IdentityOf(known), IdentityOf);
    if (same == all.end()) {
      all.push_back(known);
      continue;
    }
    if (same->history.empty()) same->history = known.history;
    same->active.last_upload = std::max(same->active.last_upload, known.active.last_upload);
    same->active.file_date = std::max(same->active.file_date, known.active.file_date);
  }
  // A time belongs to the arrivals that lacked it: Moodle's worksheet may come after its download.
  if (std::ranges::any_of(all, [](const Arrival& it) { return it.time != 0; })) {
    std::erase_if(all, [](const Arrival& it) { return it.time == 0 && it.number == 0; });
    std::erase_if(all, [](const Arrival& it) { return it.time == 0 && it.converted && !it.late; });
  }
  std::ranges::sort(all, {}, IdentityOf);
  if (HasAddress(stored) && !HasAddress(*result)) result->owners = stored.owners;
  result->has_namesake |= stored.has_namesake;
}

}  // namespace grading
