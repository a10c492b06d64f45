// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/skeletons.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/course_site.h"
#include "grading/gradebook/store/store.h"
#include "grading/reports/gradebook.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kSkeletonsSchema[] = "raftlab-skeletons-1";

std::string KindOfSkeleton(const Course& course) {
  return course.exists() ? course.skeleton : "guided";
}

std::string SkeletonsPath(const std::string& out_dir) {
  return ReceivedFolder(out_dir) + "/skeletons.json";
}

// The document has one key for the kind, so a course that changes its kind gets new skeletons.
absl::StatusOr<Skeletons> ReadKeptSkeletons(const std::string& path, const std::string& kind) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return Skeletons();
  if (!text.ok()) return text.status();
  const absl::StatusOr<nlohmann::json> json = labgob::OpenDocument(kSkeletonsSchema, *text);
  std::string why(json.status().message());
  try {
    if (json.ok()) return json->value(kind, Skeletons());
  } catch (const nlohmann::json::exception& error) {
    why = error.what();
  }
  return absl::InvalidArgumentError(absl::StrCat(path, " cannot be read: ", why, "; remove it."));
}

}  // namespace

absl::StatusOr<Skeletons> ReadSkeletons(const Site& site, const Course& course,
                                        const ClassGrades& grades, const std::string& out_dir) {
  ASSIGN_OR_RETURN(Skeletons skeletons,
                   ReadKeptSkeletons(SkeletonsPath(out_dir), KindOfSkeleton(course)));
  std::vector<std::string> stages;
  for (const Assignment& assignment : grades.assignments) {
    const std::string& last = assignment.stages.back();
    if (HasBegun(grades, assignment) && !skeletons.contains(last)) stages.push_back(last);
  }
  if (stages.empty()) return skeletons;
  std::vector<std::string> command =
      PythonProgram("handout.stage_skeletons", {site.root, KindOfSkeleton(course)});
  command.insert(command.end(), stages.begin(), stages.end());
  const absl::StatusOr<std::string> output = OutputOf(command, absl::Minutes(10));
  const absl::StatusOr<nlohmann::json> json =
      output.ok() ? labgob::ParseJson(*output) : output.status();
  if (!json.ok()) {
    return absl::InternalError(absl::StrCat(
        "cannot read the skeletons: handout/stage_skeletons.py ", json.status().message(), "."));
  }
  skeletons.merge(json->get<Skeletons>());
  return skeletons;
}

absl::Status KeepSkeletons(const Skeletons& skeletons, const Course& course,
                           const std::string& out_dir) {
  if (skeletons.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(MakeFolder("--out", ReceivedFolder(out_dir)));
  const nlohmann::json document = {{"schema", kSkeletonsSchema},
                                   {KindOfSkeleton(course), skeletons}};
  return WriteReport(SkeletonsPath(out_dir), document.dump());
}

}  // namespace grading
