// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/any_format.h"

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/migrations/format_3.h"
#include "grading/migrations/old_sentences.h"
#include "grading/reports/exports/grade_json.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"
#include "runner/version.h"

namespace grading {
namespace {

using Document = nlohmann::json;

constexpr int kCurrentFormat = 12;

// Adds the fields of an empty T that the object lacks.
template <typename T>
void AddNewFields(const std::vector<std::string>& keys, Document& object) {
  static const auto* const empty = new Document(labgob::ToJson(T()));
  if (!object.is_object()) return;
  for (const std::string& key : keys) object.emplace(key, empty->at(key));
}

// ---- Each function converts one object from `format`, which is at least 3, to the current one. ----

void UpgradeRun(int format, Document& run) {
  if (format < 5) AddNewFields<Run>({"rule", "place", "may_be_memory_error"}, run);
  if (format < 6) AddNewFields<Run>({"stop_at", "is_excused", "behind"}, run);
  if (format < 9) AddNewFields<Run>({"occasions"}, run);
  if (format < 10)
    AddNewFields<Run>({"sections", "warning_records", "note_records", "places"}, run);
  if (run.contains("rule")) {
    if (format < 6) AddNewFields<sim::BrokenRule>({"stage", "is_conduct"}, run["rule"]);
    if (format < 7) AddNewFields<sim::BrokenRule>({"is_own_work"}, run["rule"]);
  }
  for (Document* later : ListAt(run, "behind")) UpgradeRun(format, *later);
}

void UpgradeFinding(int format, Document& finding) {
  if (format < 10) AddNewFields<Finding>({"mentions"}, finding);
  if (format >= 11 || !finding.contains("kind") || !finding["kind"].is_string()) return;
  // The text about another branch also had advice for the grader.
  const std::string kind = finding["kind"];
  const Audience audience = kind == "other-branch" ? Audience::kStaff : AudienceOfKind(kind);
  finding["audience"] = std::string(kAudienceNames[static_cast<size_t>(audience)]);
}

void UpgradePolicy(int format, Document& object) {
  if (format < 6) object["is_strict"] = true;  // there was no other scoring policy
  if (format >= 7 || !object.contains("is_strict")) return;
  object["way"] = ScoringPolicyName(object["is_strict"] == true ? ScoringPolicy::kStrict
                                                                : ScoringPolicy::kByMistake);
  object.erase("is_strict");
}

void UpgradeArrival(int format, Document& arrival) {
  if (format < 7) {
    AddNewFields<OldReceipt>({"active", "has_our_solution"}, arrival);
    arrival["is_of_format_6"] = true;
    for (Document* commit : ListAt(arrival, "history")) {
      AddNewFields<Commit>({"authored", "followed"}, *commit);
    }
  }
  if (format < 8) AddNewFields<OldReceipt>({"stages"}, arrival);
  if (format < 9) AddNewFields<OldReceipt>({"documents"}, arrival);
  if (format < 11) AddNewFields<OldReceipt>({"packed_for", "withdrawn"}, arrival);
  for (Document* flag : ListAt(arrival, "doubts")) UpgradeFinding(format, *flag);
}

void UpgradeOrigin(int format, Document& origin) {
  if (format < 4) AddNewFields<Origin>({"submission", "assignment", "late"}, origin);
  if (format < 6) AddNewFields<Origin>({"seeds", "commit", "late_days"}, origin);
  if (format < 9) AddNewFields<Origin>({"free_days"}, origin);
  if (format < 11) AddNewFields<Origin>({"grading"}, origin);
  // A report had no receipts, and OldResultFromJson() has taken those of a result.
  if (origin.is_object()) origin.erase("arrivals");
}

void UpgradeGrade(int format, Document& grade) {
  if (format < 4) AddNewFields<Grade>({"has_namesake", "student", "in_roster", "settled"}, grade);
  if (format < 6) AddNewFields<Grade>({"roster_row"}, grade);
  if (format < 8) AddNewFields<Grade>({"identifier", "cells"}, grade);
  if (format < 9) AddNewFields<Grade>({"marked", "free_days"}, grade);
  if (format < 10 && grade.contains("build"))
    AddNewFields<BuildOutcome>({"was_stopped"}, grade["build"]);

  for (Document* finding : ListAt(grade, "findings")) UpgradeFinding(format, *finding);
  for (Document* origin : ListAt(grade, "origins")) UpgradeOrigin(format, *origin);
  for (Document* past : ListAt(grade, "history")) {
    if (format < 4) AddNewFields<Past>({"submission"}, *past);
    if (format < 6) AddNewFields<Past>({"plan"}, *past);
  }
  for (Document* cell : ListAt(grade, "cells")) {
    for (Document* part : ListAt(*cell, "parts")) {
      if (format < 9) AddNewFields<CellPart>({"due"}, *part);
    }
  }
  for (Document* test : ListAt(grade, "results", "tests")) {
    for (Document* run : ListAt(*test, "runs")) UpgradeRun(format, *run);
  }
  for (Document* score : ListAt(grade, "sheet", "stages")) {
    if (format < 6) AddNewFields<StageScore>({"deductions"}, *score);
    if (format < 9) AddNewFields<StageScore>({"occasions"}, *score);
    UpgradePolicy(format, *score);
  }
}

void UpgradeClass(int format, Document& grades) {
  if (format < 4) AddNewFields<ClassGrades>({"time_zone", "remarks"}, grades);
  if (format < 6) {
    AddNewFields<ClassGrades>({"seed_proofs", "countings"}, grades);
    for (Document* column : ListAt(grades, "roster", "columns")) {
      AddNewFields<Column>({"cells", "comments"}, *column);
    }
    // Earlier formats have one key for all stages.
    const Document digest = grades.value("seed_commitment", Document(""));
    for (const Document& stage : grades.value("stages", Document())) {
      if (digest != "") grades["seed_proofs"].push_back({{"stage", stage}, {"digest", digest}});
    }
  }
  if (format < 8) AddNewFields<ClassGrades>({"assignments"}, grades);
  if (format < 9) AddNewFields<ClassGrades>({"markings"}, grades);
  if (format < 11) AddNewFields<ClassGrades>({"course", "unprinted_remarks"}, grades);
  for (Document* grade : ListAt(grades, "grades")) UpgradeGrade(format, *grade);
  for (Document* counting : ListAt(grades, "countings")) UpgradePolicy(format, *counting);
}

std::span<Grade> GradesInDocument(Grade& grade) { return {&grade, 1}; }
std::span<Grade> GradesInDocument(ClassGrades& grades) { return grades.grades; }

struct DocumentKind {
  const char* name;  // for sentences
  std::string schema;
  absl::StatusOr<Document> (*to_format3)(Document);
  void (*upgrade)(int format, Document&);
};

DocumentKind GradeKind() { return {"a grade", kGradeSchema, GradeToFormat3, UpgradeGrade}; }

std::string SchemaOf(const Document& document) {
  const bool has_one = document.contains("schema") && document["schema"].is_string();
  return has_one ? document["schema"].get<std::string>() : "";
}

// `arrivals` gets the receipts of a result, as format 11 has them.
template <typename T>
absl::StatusOr<T> Read(std::string_view text, const DocumentKind& kind,
                       Document* arrivals = nullptr) {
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
  int format = kCurrentFormat;
  while (format > 3 && schema != absl::StrCat(prefix, format)) --format;
  if (format == 3) {
    document = kind.to_format3(*std::move(document));
    if (!document.ok()) {
      return absl::UnimplementedError(absl::StrCat(
          "has the format ", PlainText(schema), ", which Raftlab ", Version(), " does not know"));
    }
  }
  for (Document* origin : ListAt(*document, "origins")) {
    if (arrivals == nullptr) break;
    for (Document* arrival : ListAt(*origin, "arrivals")) {
      UpgradeArrival(format, *arrival);
      arrivals->push_back(std::move(*arrival));
    }
  }
  if (format < kCurrentFormat) kind.upgrade(format, *document);
  document->erase("schema");
  absl::StatusOr<T> value = labgob::FromJson<T>(*std::move(document));
  if (!value.ok()) return is_not(value.status().message());
  if (format < 10) {
    for (Grade& grade : GradesInDocument(*value)) RecoverFactsFromSentences(format, &grade);
  }
  return value;
}

// The JSON tree of a class is several times as large as its grades. So this converts each grade as
// soon as the parser has finished it, and discards its tree. Returns nothing for a format before 11
// or a damaged document, which Read() then upgrades or explains.
std::optional<ClassGrades> ReadGradeByGrade(std::string_view text) {
  constexpr int kDepthOfGrade = 2, kDeepest = 50, kOldestFormat = 11;
  using Event = Document::parse_event_t;
  std::vector<Grade> grades;
  bool is_in_grades = false;
  bool has_failed = false;
  const auto keeps = [&](int depth, Event event, Document& parsed) {
    has_failed |= depth > kDeepest;
    if (has_failed) return false;
    if (depth == 1 && event == Event::key) is_in_grades = parsed == "grades";
    const bool ends_a_grade = depth == kDepthOfGrade && event == Event::object_end;
    if (!is_in_grades || !ends_a_grade) return true;
    for (Document* origin : ListAt(parsed, "origins")) UpgradeOrigin(kOldestFormat, *origin);
    absl::StatusOr<Grade> grade = labgob::FromJson<Grade>(parsed);
    has_failed = !grade.ok();
    if (grade.ok()) grades.push_back(*std::move(grade));
    return false;
  };
  Document rest = Document::parse(text, keeps, /*allow_exceptions=*/false);
  const std::string schema = SchemaOf(rest);
  if (has_failed || (schema != kClassSchema && schema != "raftlab-class-11")) return std::nullopt;
  rest.erase("schema");
  absl::StatusOr<ClassGrades> whole = labgob::FromJson<ClassGrades>(std::move(rest));
  if (!whole.ok()) return std::nullopt;
  whole->grades = std::move(grades);
  return *std::move(whole);
}

}  // namespace

absl::StatusOr<Grade> GradeFromJson(std::string_view text) {
  return Read<Grade>(text, GradeKind());
}

absl::StatusOr<OldResult> OldResultFromJson(std::string_view text) {
  Document arrivals = Document::array();
  ASSIGN_OR_RETURN(Grade document, Read<Grade>(text, GradeKind(), &arrivals));
  auto receipts = labgob::FromJson<std::vector<OldReceipt>>(std::move(arrivals));
  if (receipts.ok()) return OldResult{std::move(document), *std::move(receipts)};
  return absl::InvalidArgumentError(
      absl::StrCat("is not a grade: arrivals", receipts.status().message()));
}

absl::StatusOr<ClassGrades> ClassFromJson(std::string_view text) {
  if (std::optional<ClassGrades> grades = ReadGradeByGrade(text)) return *std::move(grades);
  return Read<ClassGrades>(text,
                           {"the grades of a class", kClassSchema, ClassToFormat3, UpgradeClass});
}

absl::StatusOr<nlohmann::json> OpenReceipts(std::string_view schema, std::string_view text) {
  absl::StatusOr<Document> today = labgob::OpenDocument(schema, text);
  if (today.ok()) return today;
  absl::StatusOr<Document> first = labgob::OpenDocument("raftlab-receipts-1", text);
  if (!first.ok()) return today;
  for (Document* record : ListAt(*first, "records")) {
    for (Document* receipt : ListAt(*record, "receipts")) {
      if (receipt->contains("ref") && (*receipt)["ref"].is_string())
        (*receipt)["asked"] = labgob::ToJson(ChoiceOfRef((*receipt)["ref"]));
    }
  }
  return first;
}

absl::StatusOr<nlohmann::json> OpenRun(std::string_view schema, std::string_view text) {
  absl::StatusOr<Document> today = labgob::OpenDocument(schema, text);
  if (today.ok()) return today;
  absl::StatusOr<Document> first = labgob::OpenDocument("raftlab-run-1", text);
  if (!first.ok()) return today;
  (*first)["races"] = "";
  return first;
}

std::string EarlierFormatOf(std::string_view text) {
  const auto is_top_level = [](int depth, Document::parse_event_t, const Document&) {
    return depth <= 1;
  };
  const std::string schema =
      SchemaOf(Document::parse(text, is_top_level, /*allow_exceptions=*/false));
  return schema == kGradeSchema || schema == kClassSchema ? "" : schema;
}

}  // namespace grading
