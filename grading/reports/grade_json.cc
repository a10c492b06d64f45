// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/grade_json.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/reports/old_formats.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"
#include "runner/version.h"

namespace grading {
namespace {

using Document = nlohmann::json;

constexpr char kGradeSchema[] = "raftlab-grade-9";
constexpr char kClassSchema[] = "raftlab-class-9";

// Adds the fields of an empty T that the object lacks.
template <typename T>
void AddNewFields(const std::vector<std::string>& keys, Document& object) {
  static const auto* const empty = new Document(labgob::ToJson(T()));
  if (!object.is_object()) return;
  for (const std::string& key : keys) object.emplace(key, empty->at(key));
}

template <typename Visit>
void ForEachIn(Document& object, const char* key, Visit visit) {
  if (!object.contains(key) || !object[key].is_array()) return;
  for (Document& item : object[key]) visit(item);
}

void GradeToFormat4(Document& grade) {
  AddNewFields<Grade>({"has_namesake", "student", "in_roster", "settled"}, grade);
  ForEachIn(grade, "origins", [](Document& origin) {
    AddNewFields<Origin>({"submission", "assignment", "late"}, origin);
  });
  ForEachIn(grade, "history", [](Document& past) { AddNewFields<Past>({"submission"}, past); });
}

void ClassToFormat4(Document& grades) {
  AddNewFields<ClassGrades>({"time_zone", "remarks"}, grades);
  ForEachIn(grades, "grades", GradeToFormat4);
}

// Earlier formats have the place of a failure only in its report.
std::string PlaceIn(const std::string& report) {
  constexpr std::string_view kTitle = "where it happened:\n    ";
  const size_t title = report.find(kTitle);
  if (title == std::string::npos) return "";
  const size_t line = title + kTitle.size();
  return report.substr(line, report.find('\n', line) - line);
}

void RunToFormat5(Document& run) {
  AddNewFields<Run>({"rule", "place", "may_be_memory_error"}, run);
  if (run.contains("report") && run["report"].is_string()) run["place"] = PlaceIn(run["report"]);
}

void GradeToFormat5(Document& grade) {
  if (!grade.contains("results")) return;
  ForEachIn(grade["results"], "tests",
            [](Document& test) { ForEachIn(test, "runs", RunToFormat5); });
}

void ClassToFormat5(Document& grades) { ForEachIn(grades, "grades", GradeToFormat5); }

void RunToFormat6(Document& run) {
  AddNewFields<Run>({"stop_at", "is_excused", "behind"}, run);
  if (run.contains("rule")) AddNewFields<sim::BrokenRule>({"stage", "is_conduct"}, run["rule"]);
}

// Earlier formats have only the strict way of counting.
void GradeToFormat6(Document& grade) {
  AddNewFields<Grade>({"roster_row"}, grade);
  ForEachIn(grade, "origins", [](Document& origin) {
    AddNewFields<Origin>({"arrivals", "seeds", "commit", "late_days"}, origin);
  });
  ForEachIn(grade, "history", [](Document& past) { AddNewFields<Past>({"plan"}, past); });
  if (!grade.contains("results") || !grade.contains("sheet")) return;
  ForEachIn(grade["results"], "tests",
            [](Document& test) { ForEachIn(test, "runs", RunToFormat6); });
  ForEachIn(grade["sheet"], "stages", [](Document& score) {
    AddNewFields<StageScore>({"deductions"}, score);
    if (score.is_object()) score["is_strict"] = true;
  });
}

// Earlier formats have one key for all stages.
void ClassToFormat6(Document& grades) {
  AddNewFields<ClassGrades>({"seed_proofs", "countings"}, grades);
  ForEachIn(grades, "grades", GradeToFormat6);
  if (grades.contains("roster")) {
    ForEachIn(grades["roster"], "columns", [](Document& column) {
      AddNewFields<Column>({"cells", "comments"}, column);
    });
  }
  const Document digest = grades.value("seed_commitment", Document(""));
  ForEachIn(grades, "stages", [&](const Document& stage) {
    if (digest != "") grades["seed_proofs"].push_back({{"stage", stage}, {"digest", digest}});
  });
}

void RunToFormat7(Document& run) {
  if (run.contains("rule")) AddNewFields<sim::BrokenRule>({"is_own_work"}, run["rule"]);
  ForEachIn(run, "behind", RunToFormat7);
}

void WayToFormat7(Document& object) {
  if (!object.contains("is_strict")) return;
  object["way"] = WayName(object["is_strict"] == true ? Way::kStrict : Way::kByMistake);
  object.erase("is_strict");
}

void ArrivalToFormat7(Document& arrival) {
  AddNewFields<Arrival>({"active", "has_our_solution"}, arrival);
  if (arrival.is_object()) arrival["is_of_format_6"] = true;
  ForEachIn(arrival, "history", [](Document& it) {
    AddNewFields<Commit>({"authored", "followed"}, it);
  });
}

void GradeToFormat7(Document& grade) {
  ForEachIn(grade, "origins", [](Document& it) { ForEachIn(it, "arrivals", ArrivalToFormat7); });
  if (!grade.contains("results") || !grade.contains("sheet")) return;
  ForEachIn(grade["results"], "tests",
            [](Document& test) { ForEachIn(test, "runs", RunToFormat7); });
  ForEachIn(grade["sheet"], "stages", WayToFormat7);
}

void ClassToFormat7(Document& grades) {
  ForEachIn(grades, "grades", GradeToFormat7);
  ForEachIn(grades, "countings", WayToFormat7);
}

void GradeToFormat8(Document& grade) {
  AddNewFields<Grade>({"identifier", "cells"}, grade);
  ForEachIn(grade, "origins", [](Document& origin) {
    ForEachIn(origin, "arrivals", [](Document& it) { AddNewFields<Arrival>({"stages"}, it); });
  });
}

void ClassToFormat8(Document& grades) {
  AddNewFields<ClassGrades>({"assignments"}, grades);
  ForEachIn(grades, "grades", GradeToFormat8);
}

void RunToFormat9(Document& run) {
  AddNewFields<Run>({"occasions"}, run);
  ForEachIn(run, "behind", RunToFormat9);
}

void GradeToFormat9(Document& grade) {
  AddNewFields<Grade>({"marked", "free_days"}, grade);
  ForEachIn(grade, "origins", [](Document& origin) {
    AddNewFields<Origin>({"free_days"}, origin);
    ForEachIn(origin, "arrivals", [](Document& it) { AddNewFields<Arrival>({"documents"}, it); });
  });
  ForEachIn(grade, "cells", [](Document& cell) {
    ForEachIn(cell, "parts", [](Document& part) { AddNewFields<CellPart>({"due"}, part); });
  });
  if (!grade.contains("results") || !grade.contains("sheet")) return;
  ForEachIn(grade["results"], "tests",
            [](Document& test) { ForEachIn(test, "runs", RunToFormat9); });
  ForEachIn(grade["sheet"], "stages",
            [](Document& score) { AddNewFields<StageScore>({"occasions"}, score); });
}

void ClassToFormat9(Document& grades) {
  AddNewFields<ClassGrades>({"markings"}, grades);
  ForEachIn(grades, "grades", GradeToFormat9);
}

struct DocumentKind {
  const char* name;  // for sentences
  std::string schema;
  absl::StatusOr<Document> (*to_format3)(Document);
  std::vector<void (*)(Document&)> steps;  // from format 3 to 4, from 4 to 5, ...
};

std::string SchemaOf(const Document& document) {
  const bool has_one = document.contains("schema") && document["schema"].is_string();
  return has_one ? document["schema"].get<std::string>() : "";
}

template <typename T>
absl::StatusOr<T> Read(std::string_view text, const DocumentKind& kind) {
  const auto is_not = [&](absl::string_view why) {
    return absl::InvalidArgumentError(absl::StrCat("is not ", kind.name, ": ", why));
  };
  absl::StatusOr<Document> document = labgob::ParseJson(text);
  if (!document.ok()) return is_not(document.status().message());
  const std::string schema = SchemaOf(*document);
  const std::string prefix = kind.schema.substr(0, kind.schema.rfind('-') + 1);
  if (!schema.starts_with(prefix)) {
    return is_not(absl::StrCat("its \"schema\" is not \"", kind.schema, "\""));
  }
  size_t step = kind.steps.size();  // the first that the document needs
  while (step > 0 && schema != absl::StrCat(prefix, 3 + step)) --step;
  if (step == 0) {
    document = kind.to_format3(*std::move(document));
    if (!document.ok()) {
      return absl::UnimplementedError(absl::StrCat(
          "has the format ", PlainText(schema), ", which Raftlab ", Version(), " does not know"));
    }
  }
  for (; step < kind.steps.size(); ++step) kind.steps[step](*document);
  document->erase("schema");
  absl::StatusOr<T> value = labgob::FromJson<T>(*std::move(document));
  return value.ok() ? value : is_not(value.status().message());
}

}  // namespace

std::string GradeJson(const Grade& grade) {
  return labgob::WriteDocument(kGradeSchema, WithoutPasses(grade));
}

std::string ClassJson(const ClassGrades& grades) {
  ClassGrades small = grades;
  for (Grade& grade : small.grades) grade = Abridged(std::move(grade));
  for (Column& column : small.roster.columns) column.cells = column.comments = {};
  return labgob::WriteDocument(kClassSchema, small);
}

absl::StatusOr<Grade> GradeFromJson(std::string_view text) {
  return Read<Grade>(text, {"a grade",
                            kGradeSchema,
                            GradeToFormat3,
                            {GradeToFormat4, GradeToFormat5, GradeToFormat6, GradeToFormat7,
                             GradeToFormat8, GradeToFormat9}});
}

absl::StatusOr<ClassGrades> ClassFromJson(std::string_view text) {
  return Read<ClassGrades>(text, {"the grades of a class",
                                  kClassSchema,
                                  ClassToFormat3,
                                  {ClassToFormat4, ClassToFormat5, ClassToFormat6, ClassToFormat7,
                                   ClassToFormat8, ClassToFormat9}});
}

std::string EarlierFormatOf(std::string_view text) {
  const absl::StatusOr<Document> document = labgob::ParseJson(text);
  const std::string schema = document.ok() ? SchemaOf(*document) : "";
  return schema == kGradeSchema || schema == kClassSchema ? "" : schema;
}

Grade WithoutPasses(Grade grade) {
  for (TestResult& result : grade.results.tests) {
    std::erase_if(result.runs, [](const Run& run) {
      return run.verdict == Verdict::kPass && run.warnings.empty() && run.notes.empty() &&
             run.faults.empty();
    });
  }
  return grade;
}

Grade Abridged(Grade grade) {
  for (TestResult& result : grade.results.tests) {
    std::erase_if(result.runs, [](const Run& run) { return run.verdict == Verdict::kPass; });
    for (Run& run : result.runs) {
      run.report.clear();
      for (Run& later : run.behind) later.report.clear();
    }
  }
  return grade;
}

}  // namespace grading
