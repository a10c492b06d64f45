// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/course.h"

#include <algorithm>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/system/files.h"

namespace runner {

const CourseStage* Course::FindStage(std::string_view stage) const {
  const auto found = std::ranges::find(stages, stage, &CourseStage::name);
  return found == stages.end() ? nullptr : &*found;
}

double Course::WeightOf(const Stage& stage) const {
  if (!exists()) return stage.percent;
  const CourseStage* const own = FindStage(stage.name);
  return own == nullptr ? 0 : own->share;
}

StagePolicies Course::countings() const {
  StagePolicies all;
  for (const CourseStage& stage : stages)
    all.push_back({stage.name, ParseScoringPolicy(counting).value_or(ScoringPolicy::kByShare)});
  return all;
}

void Course::Apply(std::vector<Stage>* all) const {
  if (!exists()) return;
  std::erase_if(*all, [&](const Stage& stage) { return FindStage(stage.name) == nullptr; });
  for (Stage& stage : *all) stage.percent = FindStage(stage.name)->percent;
}

void Course::Apply(std::vector<Test>* all) const {
  std::erase_if(*all, [&](const Test& test) { return std::ranges::count(dropped, test.name) > 0; });
  for (const ChangedPoints& change : points) {
    const auto test = std::ranges::find(*all, change.test, &Test::name);
    if (test != all->end()) test->points = change.points;
  }
}

absl::StatusOr<Course> ReadCourse(const std::string& root) {
  const std::string path = root + "/course.json";
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return Course();
  if (!text.ok()) return text.status();
  absl::StatusOr<nlohmann::json> json = labgob::OpenDocument("raftlab-course-1", *text);
  // A published file has some fields more, for the launcher (handout/course/published.py).
  for (const char* schema : {"raftlab-course-2", "raftlab-course-3", "raftlab-course-4"}) {
    if (!json.ok()) json = labgob::OpenDocument(schema, *text);
  }
  // Only the test programs read the limits (course_limits.h).
  for (const char* key : {"raftlab", "published", "public_tests", "files", "limits"}) {
    if (json.ok()) json->erase(key);
  }
  if (json.ok()) json->emplace("grading", labgob::ToJson(CourseGrading()));
  if (json.ok() && json->at("grading").is_object())
    json->at("grading").emplace("free_days_order", "");
  if (json.ok()) json->emplace("counting", "");
  if (json.ok()) json->emplace("states_races", json->contains("race_is_rule"));
  if (json.ok()) json->emplace("race_is_rule", true);
  if (json.ok()) json->emplace("raft", "");
  if (json.ok()) json->emplace("markings", nlohmann::json::array());
  absl::StatusOr<Course> course = json.ok() ? labgob::FromJson<Course>(*json) : json.status();
  if (course.ok()) return course;
  return absl::InvalidArgumentError(
      absl::StrCat(path, " is damaged, or comes from a later version of Raftlab (",
                   course.status().message(), "). Restore the file that your course gave you."));
}

}  // namespace runner
