// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/labs.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

namespace fs = std::filesystem;

constexpr char kManifest[] = "lab.json";

absl::StatusOr<LabManifest> ReadManifest(const fs::path& path) {
  ASSIGN_OR_RETURN(nlohmann::json json, labgob::ParseJson(ReadTextFile(path).value_or("")));
  const bool lists_given = json.contains("given");
  for (const char* list : {"given_only", "given"}) {
    if (json.is_object()) json.emplace(list, nlohmann::json::array());
  }
  // With "alone": true, the lab's handouts have only the labs of `builds_on`, and the handouts of
  // other labs leave it out. "core" lists the stages that are no electives. Only handout/manifest.py
  // reads these keys.
  for (const char* key : {"alone", "core"}) {
    if (json.is_object()) json.erase(key);
  }
  if (json.contains("stages") && json["stages"].is_array()) {
    for (nlohmann::json& stage : json["stages"]) {
      if (stage.is_object()) stage.emplace("needs", nlohmann::json::array());
    }
  }
  absl::StatusOr<LabManifest> manifest = labgob::FromJson<LabManifest>(std::move(json));
  if (!manifest.ok() || lists_given) return manifest;
  manifest->given = CxxFilesIn(path.parent_path());
  for (const LabStage& stage : manifest->stages) {
    for (const std::string& file : stage.edited) std::erase(manifest->given, file);
  }
  return manifest;
}

// What no type can say; empty if nothing is wrong.
std::string FindMistake(const Lab& lab, const fs::path& folder) {
  std::set<std::string> edited;
  for (const LabStage& stage : lab.manifest.stages) {
    edited.insert(stage.edited.begin(), stage.edited.end());
    if (stage.share <= 0)
      return absl::StrCat("the share of the stage ", stage.name, " is not positive");
    if (!stage.name.starts_with(lab.manifest.lab)) {
      return absl::StrCat("the stage ", stage.name, " does not begin with the lab's name");
    }
  }
  // In a handout, students may have removed a file.
  const fs::path root = folder.parent_path();
  const fs::path skeleton = SkeletonFolder(root, lab.folder);
  for (const std::string& file : edited) {
    if (fs::exists(root / "MANIFEST.sha256") || fs::is_regular_file(skeleton / file)) continue;
    if (!fs::is_regular_file(folder / file)) return absl::StrCat("there is no file ", file);
  }
  for (const std::string& file : lab.manifest.optional) {
    if (!edited.contains(file))
      return absl::StrCat("the optional file ", file, " is not edited in any stage");
  }
  return "";
}

}  // namespace

std::vector<std::string> Lab::EditedPaths() const {
  std::vector<std::string> paths;
  for (const LabStage& stage : manifest.stages) {
    for (const std::string& file : stage.edited) paths.push_back(absl::StrCat(folder, "/", file));
  }
  return paths;
}

std::vector<std::string> Lab::SolutionPaths(const std::string& tree) const {
  const fs::path home = InTree(tree, folder);
  std::set<std::string> present;
  std::error_code error;
  for (fs::recursive_directory_iterator it(home,
                                           fs::directory_options::follow_directory_symlink |
                                               fs::directory_options::skip_permission_denied,
                                           error);
       !error && it != fs::end(it); it.increment(error)) {
    if (it.depth() == kDeepestSubfolder) it.disable_recursion_pending();  // links may form a circle
    std::error_code ignored;
    if (it->is_regular_file(ignored)) present.insert(it->path().lexically_relative(home));
  }
  std::vector<std::string> paths;
  for (const std::string& path : OwnFilesAmong(present, folder, manifest.given)) {
    paths.push_back(absl::StrCat(folder, "/", path));
  }
  Sort(paths, {}, IsInSubfolder);
  return paths;
}

std::string ExceededLimit(const std::string& folder, int64_t files, int64_t bytes) {
  const std::string owner = folder.empty() ? "outside of the labs' folders, it" : folder + "/";
  if (files > kMostSolutionFiles) {
    return absl::StrCat(owner, " has ", files, " C++ files that are not given, and the limit is ",
                        kMostSolutionFiles);
  }
  if (bytes <= kMostSolutionBytes) return "";
  return absl::StrCat(owner, " has ", (bytes + 1023) >> 10,
                      " KiB of C++ files that are not given, and the limit is ",
                      kMostSolutionBytes >> 10, " KiB");
}

std::map<std::string, std::string> ReceivedSkeletons(const std::string& tree) {
  // handout/files.py names this file.
  const auto json = labgob::ParseJson(ReadTextFile(tree + "/handout/.skeletons.json").value_or(""));
  std::map<std::string, std::string> skeletons;
  if (!json.ok() || !json->is_object()) return skeletons;
  for (const auto& [path, text] : json->items()) {
    if (text.is_string()) skeletons[path] = text;
  }
  return skeletons;
}

std::string SkeletonFolder(const std::string& tree, const std::string& folder) {
  return InTree(tree, "handout/skeletons/" + folder);
}

std::vector<std::string> CxxFilesIn(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    const std::string name = entry.path().filename();
    if (name.starts_with('.') || entry.is_directory(ignored)) continue;
    if (IsSource(name) || IsHeader(name)) names.push_back(name);
  }
  Sort(names);
  return names;
}

absl::StatusOr<std::vector<Lab>> LoadLabs(const std::string& root) {
  std::vector<Lab> labs;
  for (const std::string& folder : LabFoldersIn(root)) {
    const fs::path place = InTree(root, folder);
    Lab lab = {.folder = folder};
    const auto wrong = [&](absl::string_view why) {
      return absl::FailedPreconditionError(
          absl::StrCat(lab.folder, "/", kManifest, ": ", why, "."));
    };
    auto manifest = ReadManifest(place / kManifest);
    if (!manifest.ok()) return wrong(manifest.status().message());
    lab.manifest = *std::move(manifest);
    if (const std::string mistake = FindMistake(lab, place); !mistake.empty())
      return wrong(mistake);
    labs.push_back(std::move(lab));
  }
  if (labs.empty()) {
    return absl::NotFoundError(absl::StrCat("no folder in ", root, " has a ", kManifest,
                                            "; start the tool as ./lab in Raftlab's own folder."));
  }
  Sort(labs, {}, [](const Lab& lab) { return lab.manifest.lab; });
  return labs;
}

std::vector<Stage> StagesOf(const std::vector<Lab>& labs) {
  std::vector<Stage> stages;
  for (const Lab& lab : labs) {
    double whole = 0;
    for (const LabStage& stage : lab.manifest.stages) whole += stage.share;
    for (const LabStage& stage : lab.manifest.stages) {
      stages.push_back({.name = stage.name,
                        .lab = lab.manifest.lab,
                        .program = lab.folder + "_tests",
                        .percent = 100 * stage.share / whole,
                        .title = stage.title});
    }
  }
  return stages;
}

const Lab& LabOf(const std::vector<Lab>& labs, const std::string& program) {
  return *std::ranges::find_if(labs,
                               [&](const Lab& lab) { return program == lab.folder + "_tests"; });
}

}  // namespace runner
