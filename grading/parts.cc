// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/parts.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "grading/gradebook/store/grading_log.h"
#include "grading/make_plan.h"
#include "grading/tables/folders.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

struct SavedPlan {
  int entry = 0;
  std::string stages;
  Choices chosen;
  std::string budget;
  bool no_sandbox = false;
  std::string version;
};
BOOST_DESCRIBE_STRUCT(SavedPlan, (), (entry, stages, chosen, budget, no_sandbox, version))

std::string PartsFolder(const std::string& out) { return out + "/parts"; }
std::string PathOf(const std::string& out, const std::string& name) {
  return absl::StrCat(PartsFolder(out), "/", name, ".json");
}

template <typename T>
absl::Status WriteJson(const T& value, const std::string& path) {
  return WriteReport(path, labgob::DumpJson(labgob::ToJson(value)));
}

template <typename T>
absl::StatusOr<T> ReadJson(const std::string& path) {
  ASSIGN_OR_RETURN(const auto text, ReadTextFile(path));
  auto json = labgob::ParseJson(text);
  absl::StatusOr<T> value = json.ok() ? labgob::FromJson<T>(*std::move(json)) : json.status();
  if (value.ok()) return value;
  return absl::InvalidArgumentError(
      absl::StrCat(path, " is damaged, or from another release; make the plan again with --plan."));
}

}  // namespace

absl::Status WriteParts(const GradeOptions& options, const GradingPlan& plan,
                        const std::vector<SubmissionPath>& submissions) {
  ASSIGN_OR_RETURN(const std::vector<int> earlier, PartsLeft(options.out));
  ASSIGN_OR_RETURN(const bool has_plan, PathExists(PathOf(options.out, "plan")));
  if (!earlier.empty() && !has_plan) {
    return absl::InvalidArgumentError(absl::StrCat(
        PartsFolder(options.out), " has numbered files that belong to no plan; move them away."));
  }
  for (const int number : earlier) RETURN_IF_ERROR(RemovePart(options.out, number));
  RETURN_IF_ERROR(MakeFolder("--out", PartsFolder(options.out)));
  absl::Status status = WriteJson(SavedPlan{.entry = options.entry,
                                            .stages = options.stages,
                                            .chosen = options.chosen,
                                            .budget = options.budget,
                                            .no_sandbox = options.no_sandbox,
                                            .version = VersionOf(plan)},
                                  PathOf(options.out, "plan"));
  for (size_t i = 0; status.ok() && i < submissions.size(); ++i) {
    status.Update(WriteJson(submissions[i], PathOf(options.out, absl::StrCat(i + 1))));
  }
  return status;
}

absl::StatusOr<std::string> ReadPlan(GradeOptions* options) {
  const auto plan = ReadJson<SavedPlan>(PathOf(options->out, "plan"));
  if (absl::IsNotFound(plan.status())) {
    return absl::InvalidArgumentError(absl::StrCat("there is no plan in ", options->out,
                                                   ": `./lab grade SUBMISSIONS --out ",
                                                   options->out, " --plan` makes one."));
  }
  RETURN_IF_ERROR(plan.status());
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(options->out));
  if (plan->entry < 1 || plan->entry > std::ssize(log) || log[plan->entry - 1].is_withdrawn) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the plan is entry ", plan->entry, ", which no longer counts; make it again with --plan."));
  }
  options->entry = plan->entry;
  options->stages = plan->stages;
  options->chosen = plan->chosen;
  options->budget = plan->budget;
  options->no_sandbox = plan->no_sandbox;
  return plan->version;
}

absl::StatusOr<SubmissionPath> ReadPart(const std::string& out, int number) {
  auto part = ReadJson<SubmissionPath>(PathOf(out, absl::StrCat(number)));
  if (!absl::IsNotFound(part.status())) return part;
  return absl::InvalidArgumentError(
      absl::StrCat("--part ", number, ": there is no such part, or it has been graded already."));
}

absl::Status RemovePart(const std::string& out, int number) {
  return RemoveTree(PathOf(out, absl::StrCat(number)));
}

absl::StatusOr<std::vector<int>> PartsLeft(const std::string& out) {
  ASSIGN_OR_RETURN(const auto names, ListNames(PartsFolder(out)));
  std::vector<int> numbers;
  for (const std::string& name : names) {
    int number = 0;
    if (absl::SimpleAtoi(absl::StripSuffix(name, ".json"), &number)) numbers.push_back(number);
  }
  Sort(numbers);
  return numbers;
}

}  // namespace grading
