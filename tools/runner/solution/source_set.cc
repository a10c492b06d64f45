// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/source_set.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/system/files.h"
#include "runner/system/tool_path.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

bool IsIn(const std::vector<std::string>& words, const std::string& word) {
  return std::ranges::find(words, word) != words.end();
}

// Keeps the lines that the preprocessor keeps if LAB_SOLUTION is 0.
std::string WithoutSolution(const std::string& text) {
  enum class Branch { kOther, kSolution, kSkeleton };
  std::vector<Branch> open;
  std::vector<absl::string_view> kept;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    std::string code(line.substr(0, std::min(line.find("//"), line.find("/*"))));
    std::erase_if(code, absl::ascii_isspace);
    if (code.starts_with("#if")) {
      open.push_back(code == "#ifLAB_SOLUTION"    ? Branch::kSolution
                     : code == "#if!LAB_SOLUTION" ? Branch::kSkeleton
                                                  : Branch::kOther);
    }
    const bool is_mark = !open.empty() && open.back() != Branch::kOther &&
                         (code.starts_with("#if") || code == "#else" || code == "#endif");
    if (is_mark && code == "#else") {
      open.back() = open.back() == Branch::kSolution ? Branch::kSkeleton : Branch::kSolution;
    }
    if (code == "#endif" && !open.empty()) open.pop_back();
    if (!is_mark && std::ranges::count(open, Branch::kSolution) == 0) kept.push_back(line);
  }
  return absl::StrJoin(kept, "\n");
}

}  // namespace

SourceSet SourceSetOf(const std::vector<Lab>& labs, const Lab& lab, bool reference_below,
                      const std::string& tree) {
  SourceSet source_set = {.folders = {lab.folder},
                          .header_folders = {"sim", "labgob", "labrpc"},
                          .files = {kPrecompiled, kExports}};
  for (const Lab& other : labs) {
    const bool is_below = IsIn(lab.manifest.builds_on, other.folder);
    const bool is_built = is_below || other.folder == lab.folder;
    const bool is_reference = is_below && reference_below;
    if (is_below && !is_reference) source_set.folders.push_back(other.folder);
    for (const std::string& name : CxxFilesIn(InTree(tree, other.folder))) {
      const std::string path = absl::StrCat(other.folder, "/", name);
      if (!IsIn(other.manifest.given, name)) {
        if (is_reference) source_set.unseen.push_back(path);
      } else if (IsHeader(name)) {
        source_set.files.push_back(path);
      } else if (is_built && !(is_below && name == "program.cc")) {
        source_set.files.push_back(path);
        source_set.sources.push_back(path);
      }
    }
    if (!is_built) continue;
    if (!is_reference)
      source_set.labs.push_back({other.folder, other.EditedPaths(), other.manifest.given});
    const bool is_opaque =
        std::filesystem::exists(absl::StrCat(tree, "/", kOpaqueFolder, "/", other.folder));
    for (const std::string& file : other.manifest.optional) {
      if (is_reference && !(is_opaque && IsHeader(file))) continue;
      source_set.replaceable.push_back(absl::StrCat(other.folder, "/", file));
    }
  }
  return source_set;
}

std::vector<std::string> GivenHeaders(const SourceSet& source_set, const std::string& tree) {
  std::vector<std::string> headers;
  for (const std::string& folder : source_set.header_folders) {
    for (const std::string& name : CxxFilesIn(absl::StrCat(tree, "/", folder))) {
      if (IsHeader(name)) headers.push_back(absl::StrCat(folder, "/", name));
    }
  }
  return headers;
}

std::vector<std::string> GivenFiles(const SourceSet& source_set, const std::string& tree) {
  std::vector<std::string> paths = GivenHeaders(source_set, tree);
  paths.insert(paths.end(), source_set.files.begin(), source_set.files.end());
  const std::string checksums = ReadTextFile(absl::StrCat(tree, "/", kChecksums)).value_or("");
  std::erase_if(paths, [&](const std::string& path) {
    return !checksums.empty() && !absl::StrContains(checksums, absl::StrCat("  ", path, "\n"));
  });
  return paths;
}

bool IsStudents(const SourceSet& source_set, const std::string& path) {
  return IsIn(source_set.folders, path.substr(0, path.find('/')));
}

bool IsInReference(const SourceSet& source_set, const std::string& path) {
  return std::ranges::count(source_set.unseen, TopFolderOf(path), TopFolderOf) > 0;
}

std::vector<std::string> StudentsFiles(const std::vector<Lab>& labs, const SourceSet& source_set) {
  std::vector<std::string> paths;
  for (const Lab& lab : labs) {
    for (const std::string& path : lab.EditedPaths()) {
      if (IsStudents(source_set, path)) paths.push_back(path);
    }
  }
  return paths;
}

absl::StatusOr<std::string> ReadSkeleton(const std::string& tree, const std::string& path) {
  constexpr int64_t kLargestSkeleton = 16 << 20;
  const size_t slash = path.find('/');
  std::string folder = SkeletonFolder(tree, path.substr(0, slash));
  if (!std::filesystem::exists(folder)) folder = InTree(tree, path.substr(0, slash));
  const auto text = ReadFileBelow(folder, path.substr(slash + 1), kLargestSkeleton);
  if (text.has_value()) return WithoutSolution(*text);
  return absl::InternalError(absl::StrCat("cannot read ", folder, path.substr(slash), "."));
}

int StageNumber(const Lab& lab, const std::string& stage) {
  const std::vector<LabStage>& stages = lab.manifest.stages;
  return static_cast<int>(std::ranges::find(stages, stage, &LabStage::name) - stages.begin());
}

int FirstNeed(const Lab& lab, const std::string& path) {
  const size_t slash = path.find('/');
  const std::string folder = path.substr(0, slash);
  const std::vector<LabStage>& stages = lab.manifest.stages;
  if (!IsIn(lab.manifest.given_only, folder) && !IsIn(lab.EditedPaths(), path)) {
    // The code of another lab is needed from the first stage on that names a need.
    const auto needy =
        std::ranges::find_if(stages, [](const LabStage& stage) { return !stage.needs.empty(); });
    return folder == lab.folder || needy == stages.end() ? 0
                                                         : static_cast<int>(needy - stages.begin());
  }
  const auto first = std::ranges::find_if(stages, [&](const LabStage& stage) {
    return folder == lab.folder && IsIn(stage.edited, path.substr(slash + 1));
  });
  return static_cast<int>(first - stages.begin());
}

std::string CompilerPath() { return ToolPath(RAFTLAB_CXX_COMPILER); }
std::string CompilerOptions() { return RAFTLAB_COMPILER_OPTIONS; }

std::vector<std::string> IncludeOptions(const SourceSet& source_set, const std::string& source,
                                        const std::string& top) {
  const std::string prefix = top == "." ? "" : top + "/";
  std::vector<std::string> options = {"-I" + top, "-include", prefix + kPrecompiled};
  std::vector<std::string> folders = source_set.folders;
  const std::string own = source.substr(0, source.find_first_of("/."));
  std::stable_partition(folders.begin(), folders.end(),
                        [&](const std::string& folder) { return folder == own; });
  for (const std::string& folder : folders)
    options.push_back(absl::StrCat("-idirafter", prefix, folder));
  return options;
}

std::vector<std::string> LinkerOptions(const std::string& top) {
  return {"-shared", "-fno-use-linker-plugin", "-Wl,-z,noexecstack", "-Xlinker",
          absl::StrCat("--version-script=", top, "/", kExports)};
}

}  // namespace runner
