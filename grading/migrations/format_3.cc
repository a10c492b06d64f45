// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/format_3.h"

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "grading/model/grade.h"
#include "runner/system/status_macros.h"

namespace grading {
// The build joins the files of a folder, so short names need a namespace of their own.
namespace old_formats {
namespace {

using Json = nlohmann::json;

// Returns null if `object` is no object or lacks the key.
Json Field(const Json& object, const char* key) {
  return object.contains(key) ? object[key] : Json();
}

double NumberAt(const Json& object, const char* key) {
  const Json value = Field(object, key);
  return value.is_number() ? value.get<double>() : 0;
}

// Adds those keys of `defaults` that the object lacks.
void AddMissing(const Json& defaults, Json& object) {
  if (object.is_object()) object.insert(defaults.begin(), defaults.end());
}

// ---- From format 1 to format 2. ----

void ConvertRun(Json& run) {
  const Json extra = Field(run, "extra");
  for (const char* key : {"schedule", "events", "peak_kb"}) {
    if (extra.contains(key)) run[key] = extra[key];
  }
  run.erase("extra");
  run.erase("weather");
  AddMissing({{"schedule", ""}, {"events", 0U}, {"peak_kb", 0}, {"waited_ms", 0.0}}, run);
}

// Returns the test's entry in the score sheet, or nullptr.
Json* FindScore(Json& grade, const Json& name) {
  for (Json* stage : ListAt(grade, "sheet", "stages")) {
    for (Json* score : ListAt(*stage, "tests")) {
      if (Field(*score, "test") == name) return score;
    }
  }
  return nullptr;
}

void ConvertResult(Json& grade, Json& result) {
  int left_out = 0;
  for (Json* run : ListAt(result, "runs")) {
    ConvertRun(*run);
    const Json verdict = Field(*run, "verdict");
    if (verdict == "skip" || verdict == "framework-fault") ++left_out;
  }
  AddMissing({{"lost", 0}, {"missing", 0}}, result);
  const Json test = Field(result, "test");
  Json* score = FindScore(grade, Field(test, "test"));
  if (score != nullptr && score->contains("tally")) {
    AddMissing({{"left_out", left_out}}, (*score)["tally"]);
  }
  result["test"] = {{"name", Field(test, "test")},
                    {"stage", Field(test, "stage")},
                    {"title", score != nullptr ? Field(*score, "title") : Field(test, "about")},
                    {"points", score != nullptr ? NumberAt(*score, "weight") : 0},
                    {"hidden", score != nullptr && Field(*score, "hidden") == true},
                    {"program", Field(test, "program")}};
}

// Gradebooks got points / possible from format 1, and now get the points. The finding tells a person
// about the difference.
void ReopenLeftOutTests(Json& grade, Json& stage) {
  double weights = 0;
  for (const Json* score : ListAt(stage, "tests")) weights += NumberAt(*score, "weight");
  const double possible = NumberAt(stage, "possible");
  const Json name = Field(Field(stage, "stage"), "name");
  constexpr double kRoundingError = 1e-6;
  if (possible <= 0 || possible > weights - kRoundingError) return;
  if (!name.is_string() || !Field(grade, "findings").is_array()) return;
  stage["possible"] = weights;
  const double points = NumberAt(stage, "points");
  const std::string text = absl::StrFormat(
      "%s had %g of %g points, which counted as %.4g%%: tests without results were left out. Now "
      "their %g points are open. Decide whether the submission has earned them.",
      name.get<std::string>(), points, possible, points * 100 / possible, weights - possible);
  grade["findings"].push_back({{"severity", "warning"},
                               {"kind", "open-points"},
                               {"text", text},
                               {"stages", Json::array({name})}});
}

void ConvertToFormat2(Json& grade) {
  AddMissing({{"raft", ""}}, grade);
  for (Json* result : ListAt(grade, "results", "tests")) ConvertResult(grade, *result);
  for (Json* stage : ListAt(grade, "sheet", "stages")) {
    for (Json* score : ListAt(*stage, "tests")) {
      AddMissing({{"hidden", false}}, *score);
      if (score->contains("tally")) AddMissing({{"left_out", 0}}, (*score)["tally"]);
    }
    ReopenLeftOutTests(grade, *stage);
  }
}

// ---- From format 2 to format 3. ----

void ConvertToFormat3(Json& grade) {
  Json names = Json::array();
  Json origins = Json::array();
  for (Json* stage : ListAt(grade, "sheet", "stages")) {
    AddMissing({{"changes", Json::array()}}, *stage);
    names.push_back(Field(Field(*stage, "stage"), "name"));
    origins.push_back({{"stage", names.back()},
                       {"files", Field(grade, "digest")},
                       {"judge", kUnknownJudge},
                       {"plan", ""},
                       {"graded", 0},
                       {"handed_in", 0}});
  }
  for (Json* finding : ListAt(grade, "findings")) AddMissing({{"stages", names}}, *finding);
  AddMissing({{"origins", origins}, {"history", Json::array()}}, grade);
}

void ConvertGrade(int format, Json& grade) {
  if (format <= 1) ConvertToFormat2(grade);
  if (format <= 2) ConvertToFormat3(grade);
  AddMissing({{"owners", Json::array()}}, grade);  // the first grades of format 3 lack it too
}

// Sets the schema to PREFIX3, and returns the number that it had.
absl::StatusOr<int> TakeFormat(const char* prefix, Json& document) {
  for (const int format : {1, 2, 3}) {
    if (Field(document, "schema") != absl::StrCat(prefix, format)) continue;
    document["schema"] = absl::StrCat(prefix, 3);
    return format;
  }
  return absl::InvalidArgumentError(
      absl::StrCat("its \"schema\" is not \"", prefix, "1\", -2 or -3"));
}

}  // namespace
}  // namespace old_formats

std::vector<nlohmann::json*> ListAt(nlohmann::json& object, const char* key) {
  std::vector<nlohmann::json*> items;
  if (!object.contains(key) || !object[key].is_array()) return items;
  for (nlohmann::json& item : object[key]) {
    if (item.is_object()) items.push_back(&item);
  }
  return items;
}

std::vector<nlohmann::json*> ListAt(nlohmann::json& object, const char* part, const char* key) {
  return object.contains(part) ? ListAt(object[part], key) : std::vector<nlohmann::json*>();
}

absl::StatusOr<nlohmann::json> GradeToFormat3(nlohmann::json document) {
  ASSIGN_OR_RETURN(const int format, old_formats::TakeFormat("raftlab-grade-", document));
  old_formats::ConvertGrade(format, document);
  return document;
}

absl::StatusOr<nlohmann::json> ClassToFormat3(nlohmann::json document) {
  ASSIGN_OR_RETURN(const int format, old_formats::TakeFormat("raftlab-class-", document));
  for (nlohmann::json* grade : ListAt(document, "grades")) {
    old_formats::ConvertGrade(format, *grade);
  }
  const nlohmann::json none = nlohmann::json::array();
  old_formats::AddMissing({{"roster", {{"students", none}, {"columns", none}}}}, document);
  return document;
}

}  // namespace grading
