// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/labs.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "runner/system/files.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kManifest[] = "lab.json";

absl::StatusOr<LabManifest> ReadManifest(const fs::path& path) {
  absl::StatusOr<nlohmann::json> json = labgob::ParseJson(ReadTextFile(path).value_or(""));
  if (!json.ok()) return json.status();
  const bool lists_given = json->contains("given");
  for (const char* list : {"given_only", "given"}) {
    if (json->is_object()) json->emplace(list, nlohmann::json::array());
  }
  // With "alone": true, the lab's handouts have only the labs of `builds_on`, and the handouts of
  // other labs leave it out. Only handout/labs.py reads this key.
  if (json->is_object()) json->erase("alone");
  if (json->contains("stages") && (*json)["stages"].is_array()) {
    for (nlohmann::json& stage : (*json)["stages"]) {
      if (stage.is_object()) stage.emplace("needs", nlohmann::json::array());
    }
  }
  absl::StatusOr<LabManifest> manifest = labgob::FromJson<LabManifest>(*std::move(json));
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
      return absl::StrCat("the optional file ", file, " is edited in no stage");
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
  constexpr int kDeepest = 8;  // links may form a circle
  const fs::path home = absl::StrCat(tree, "/", folder);
  const std::vector<std::string> names = CxxFilesIn(home);
  std::vector<std::string> paths;
  for (const std::string& name : names) {
    if (std::ranges::count(manifest.given, name) > 0) continue;
    paths.push_back(absl::StrCat(folder, "/", name));
  }
  std::set<std::string> nested;
  std::error_code error;
  for (fs::recursive_directory_iterator it(home,
                                           fs::directory_options::follow_directory_symlink |
                                               fs::directory_options::skip_permission_denied,
                                           error);
       !error && it != fs::end(it); it.increment(error)) {
    if (it.depth() == kDeepest) it.disable_recursion_pending();
    const std::string path = folder / it->path().lexically_relative(home);
    std::error_code ignored;
    if (it.depth() > 0 && it->is_regular_file(ignored) && MayBeOwn(path, names))
      nested.insert(path);
  }
  paths.insert(paths.end(), nested.begin(), nested.end());
  return paths;
}

bool IsInSubfolder(std::string_view path) { return std::ranges::count(path, '/') > 1; }

bool MayBeOwn(const std::string& path, const std::vector<std::string>& names) {
  const std::vector<std::string> parts = absl::StrSplit(path, '/');
  const auto is_of_a_tool = [](const std::string& part) {
    return part.starts_with('.') || part == "CMakeFiles";
  };
  if (std::ranges::any_of(parts, is_of_a_tool)) return false;
  if (IsNameAmong(parts[1], {parts[0], "sim", "labgob", "labrpc", "cmake", "absl", "boost"})) {
    return false;
  }
  return IsHeader(path) || (IsSource(path) && std::ranges::count(names, parts.back()) == 0);
}

bool IsSource(std::string_view path) { return path.ends_with(".cc") || path.ends_with(".cpp"); }

bool IsHeader(std::string_view path) {
  return path.ends_with(".h") || path.ends_with(".hpp") || path.ends_with(".inc");
}

bool IsNameAmong(std::string_view name, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&](const std::string& other) {
    return absl::EqualsIgnoreCase(other, std::string(name));
  });
}

std::string ExceededLimit(const std::string& folder, int64_t files, int64_t bytes) {
  if (files > kMostSolutionFiles) {
    return absl::StrCat(folder, "/ has ", files, " C++ files that are not given, and the limit is ",
                        kMostSolutionFiles);
  }
  if (bytes <= kMostSolutionBytes) return "";
  return absl::StrCat(folder, "/ has ", (bytes + 1023) >> 10,
                      " KiB of C++ files that are not given, and the limit is ",
                      kMostSolutionBytes >> 10, " KiB");
}

std::string SkeletonFolder(const std::string& tree, const std::string& folder) {
  return absl::StrCat(tree, "/handout/skeletons/", folder);
}

std::vector<std::string> CxxFilesIn(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    const std::string name = entry.path().filename();
    if (name.starts_with('.') || entry.is_directory(ignored)) continue;
    if (IsSource(name) || IsHeader(name)) names.push_back(name);
  }
  std::ranges::sort(names);
  return names;
}

absl::StatusOr<std::vector<Lab>> LoadLabs(const std::string& root) {
  std::vector<Lab> labs;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(root, error)) {
    if (!fs::exists(entry.path() / kManifest)) continue;
    Lab lab = {.folder = entry.path().filename()};
    const auto wrong = [&](absl::string_view why) {
      return absl::FailedPreconditionError(
          absl::StrCat(lab.folder, "/", kManifest, ": ", why, "."));
    };
    auto manifest = ReadManifest(entry.path() / kManifest);
    if (!manifest.ok()) return wrong(manifest.status().message());
    lab.manifest = *std::move(manifest);
    if (const std::string mistake = FindMistake(lab, entry.path()); !mistake.empty())
      return wrong(mistake);
    labs.push_back(std::move(lab));
  }
  if (labs.empty()) {
    return absl::NotFoundError(absl::StrCat("no folder in ", root, " has a ", kManifest,
                                            "; start the tool as ./lab in Raftlab's own folder."));
  }
  std::ranges::sort(labs, {}, [](const Lab& lab) { return lab.manifest.lab; });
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

}  // namespace grading
