// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/course_grading.h"

#include <cstdlib>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/tables/folders.h"

namespace grading {

// Abseil's LocalTimeZone() reads TZ at each call, so the tables, Moodle's worksheet, --collected and
// the reports all follow.
void UseTimeZoneOf(const Course& course) {
  if (!course.grading.time_zone.empty()) setenv("TZ", course.grading.time_zone.c_str(), 1);
}

void UseSeedsOf(const Course& course, std::string* seeds, std::string* key) {
  if (seeds->empty() && course.grading.seeds > 0) *seeds = absl::StrCat(course.grading.seeds);
  const bool needs_key = !absl::StrContains(*seeds, "..");
  if (key->empty() && needs_key) *key = course.grading.key;
}

Remarks QuestionSeedsOfAutograder(const Course& course, const std::string& seeds,
                                  const std::string& key) {
  const CourseGrading& own = course.grading;
  const bool has_both = own.seeds > 0 && !own.key.empty();
  const bool has_own_key = key == own.key || AreSameFile(key, own.key).value_or(false);
  if (has_both && has_own_key && seeds == absl::StrCat(own.seeds)) return {};
  return {PrintedOnce(
      absl::StrCat("Students may see points on Gradescope that differ from those of ./lab grade, "
                   "unless both use the same key and the same number of seeds. ",
                   has_both ? "The options of this command differ from course.toml: leave them out."
                            : "Set `seeds` and `key` in course.toml (docs/course.md), or give both "
                              "commands the same --seeds and the same key file."))};
}

}  // namespace grading
