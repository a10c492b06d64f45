// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/own_files.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/plain_text.h"

namespace runner {
namespace {

constexpr size_t kLongestOwnPath = 200;  // bytes

// The path goes into #include lines and into reports, without any quoting.
bool IsUsablePath(const std::string& path) {
  if (path.size() > kLongestOwnPath || PlainText(path) != path) return false;
  return path.find_first_of("\t\n;\"\\") == std::string::npos;
}

}  // namespace

bool IsSource(std::string_view path) {
  return std::ranges::any_of(kSourceSuffixes, [&](auto suffix) { return path.ends_with(suffix); });
}

bool IsHeader(std::string_view path) {
  return std::ranges::any_of(kHeaderSuffixes, [&](auto suffix) { return path.ends_with(suffix); });
}

bool IsInSubfolder(std::string_view path) { return std::ranges::count(path, '/') > 1; }

bool IsNameAmong(std::string_view name, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&](const std::string& other) {
    return absl::EqualsIgnoreCase(other, std::string(name));
  });
}

bool IsFrameworkFolder(std::string_view name) {
  return IsNameAmong(name, {"sim", "labgob", "labrpc", "cmake", "absl", "boost"});
}

bool IsBuildFolder(std::string_view name) {
  static const auto* const names = new std::set<std::string_view>{
      "build",  "_build",  "CMakeFiles", "_deps",    "node_modules",      ".git",
      ".cache", ".ccache", ".vs",        ".history", ".ipynb_checkpoints"};
  // As `./lab release --solution 2B` names its folder.
  const bool is_our_solution = name.starts_with("solution-") &&
                               name.size() == sizeof("solution-2B") - 1 &&
                               absl::ascii_isupper(name.back());
  return names->contains(name) || name.starts_with("cmake-build-") || is_our_solution;
}

std::string WhyNotOwn(const std::string& path, const std::set<std::string>& paths,
                      const std::string& lab, const std::vector<std::string>& given) {
  if (!IsUsablePath(path))
    return "a grader cannot accept its name, so choose a shorter or plainer one";
  std::vector<std::string> folders = absl::StrSplit(path, '/');
  const std::string name = folders.back();
  folders.pop_back();
  if (folders.empty()) return "";
  if (std::ssize(folders) > kDeepestSubfolder) {
    return absl::StrCat("it is in more than ", kDeepestSubfolder, " subfolders");
  }
  for (const std::string& folder : folders) {
    if (folder.starts_with('.')) return "it is in a hidden folder";
    if (IsBuildFolder(folder)) return "it is in the folder of a build or of a published solution";
  }
  // For a source in raft/, a file raft/sim/sim.h would hide the framework's "sim/sim.h".
  if (IsNameAmong(folders[0], {lab}) || IsFrameworkFolder(folders[0])) {
    return absl::StrCat("a subfolder ", folders[0], "/ may hide Raftlab's headers, so rename it");
  }
  if (IsSource(name) && paths.contains(name) && std::ranges::count(given, name) == 0) {
    return absl::StrCat("it counts as an old copy of ", lab, "/", name,
                        ", so rename it if you need it");
  }
  return "";
}

std::set<std::string> OwnFilesAmong(const std::set<std::string>& paths, const std::string& lab,
                                    const std::vector<std::string>& given) {
  const auto is_own = [&](const std::string& path) {
    if (!IsSource(path) && !IsHeader(path)) return false;
    const bool is_hidden = path[path.rfind('/') + 1] == '.';  // npos + 1 is 0
    if (is_hidden || std::ranges::count(given, path) > 0) return false;
    return WhyNotOwn(path, paths, lab, given).empty();
  };
  std::set<std::string> own;
  std::ranges::copy_if(paths, std::inserter(own, own.end()), is_own);
  return own;
}

}  // namespace runner
