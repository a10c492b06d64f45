// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/way_of_counting.h"

#include <algorithm>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/text.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status CheckWay(const std::string& asked, const std::string& of_course) {
  if (asked.empty()) return absl::OkStatus();
  if (!ParseWay(asked)) {
    return absl::InvalidArgumentError(
        absl::StrCat("--counting ", asked, ": the policies are by-share, by-mistake and strict."));
  }
  if (of_course.empty() || asked == of_course) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("--counting ", asked, ": course.toml says ", of_course, ". Change it there."));
}

Way StoredWay(const Store& store, const std::string& stage) {
  const Countings& countings = store.settings.countings;
  if (std::ranges::count(countings, stage, &Counting::stage) > 0) return WayOf(countings, stage);
  // A folder of an earlier format shows the way only in its results.
  for (const StoredResult& result : store.results) {
    if (result.stage() == stage) return result.score.way;
  }
  return Way::kByShare;
}

}  // namespace

absl::StatusOr<Countings> ChooseCountings(const Catalog& catalog, const std::string& asked,
                                          const Store& store) {
  RETURN_IF_ERROR(CheckWay(asked, catalog.course.counting));
  const std::optional<Way> wanted = ParseWay(asked.empty() ? catalog.course.counting : asked);
  Countings countings;
  for (const Stage& stage : catalog.stages) {
    countings.push_back({stage.name, wanted.value_or(StoredWay(store, stage.name))});
  }
  return countings;
}

void RememberCountings(const Countings& countings, ClassGrades* settings) {
  for (const Counting& counting : countings) {
    std::erase_if(settings->countings,
                  [&](const Counting& it) { return it.stage == counting.stage; });
    settings->countings.push_back(counting);
  }
  Sort(settings->countings, {}, &Counting::stage);
}

Remarks RemarksOnMixedCounting(const ClassGrades& grades) {
  Remarks remarks;
  for (const Counting& counting : grades.countings) {
    std::vector<std::string> others;
    for (const Grade& grade : grades.grades) {
      const StageScore* score = StageOf(grade, counting.stage);
      if (score == nullptr || score->tests.empty() || score->way == counting.way) continue;
      others.push_back(grade.submission);
    }
    if (others.empty()) continue;
    remarks.push_back(
        {absl::StrCat(counting.stage, " uses the scoring policy ", WayName(counting.way), ", but ",
                      SomeOf(others, 5),
                      " got points under a different one. Grade these submissions again."),
         {counting.stage}});
  }
  return remarks;
}

}  // namespace grading
