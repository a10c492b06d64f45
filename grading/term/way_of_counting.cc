// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/way_of_counting.h"

#include <algorithm>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

absl::Status CheckWay(const std::string& asked, const std::string& of_course) {
  if (asked.empty()) return absl::OkStatus();
  if (asked != kByMistake && asked != kStrictCounting) {
    return absl::InvalidArgumentError(absl::StrCat("--counting ", asked, ": the two ways are ",
                                                   kByMistake, " and ", kStrictCounting, "."));
  }
  if (of_course.empty() || asked == of_course) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("--counting ", asked, ": course.toml says ", of_course, ". Change it there."));
}

bool HasBegunStrictly(const Store& store, const std::string& stage) {
  const std::vector<Counting>& countings = store.settings.countings;
  const auto counting = std::ranges::find(countings, stage, &Counting::stage);
  if (counting != countings.end()) return counting->is_strict;
  // A folder of an earlier format shows the way only in its results.
  return std::ranges::any_of(store.results, [&](const Grade& result) {
    const StageScore* score = StageOf(result, stage);
    return score != nullptr && score->is_strict;
  });
}

}  // namespace

absl::StatusOr<std::vector<std::string>> ChooseStrictStages(const Catalog& catalog,
                                                            const std::string& asked,
                                                            const Store& store) {
  if (absl::Status status = CheckWay(asked, catalog.course.counting); !status.ok()) return status;
  const std::string& wanted = asked.empty() ? catalog.course.counting : asked;
  std::vector<std::string> strict;
  for (const Stage& stage : catalog.stages) {
    if (wanted.empty() ? HasBegunStrictly(store, stage.name) : wanted == kStrictCounting) {
      strict.push_back(stage.name);
    }
  }
  return strict;
}

void RememberCounting(const Catalog& catalog, const std::vector<std::string>& strict_stages,
                      ClassGrades* settings) {
  for (const Stage& stage : catalog.stages) {
    std::erase_if(settings->countings, [&](const Counting& it) { return it.stage == stage.name; });
    settings->countings.push_back({stage.name, std::ranges::count(strict_stages, stage.name) > 0});
  }
  std::ranges::sort(settings->countings, {}, &Counting::stage);
}

void RemarkOnMixedCounting(ClassGrades* grades) {
  for (const Counting& counting : grades->countings) {
    std::vector<std::string> others;
    for (const Grade& grade : grades->grades) {
      const StageScore* score = StageOf(grade, counting.stage);
      if (score == nullptr || score->tests.empty() || score->is_strict == counting.is_strict)
        continue;
      others.push_back(grade.submission);
    }
    if (others.empty()) continue;
    grades->remarks.push_back(
        absl::StrCat(counting.stage, " has the counting ",
                     counting.is_strict ? kStrictCounting : kByMistake, ", but ", SomeOf(others, 5),
                     " got points in the other way. Grade these submissions again."));
  }
}

}  // namespace grading
