// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/hidden_places.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "runner/system/sandbox.h"

namespace grading {
namespace {

// REQUIRES: the staff have made the links. A student's link could hide the compiler's headers.
void HideWithLinkTargets(const std::string& folder, int depth) {
  namespace fs = std::filesystem;
  HideFromSandbox(folder);
  std::error_code error;
  for (fs::recursive_directory_iterator
           entry(folder, fs::directory_options::skip_permission_denied, error),
       end;
       !error && entry != end; entry.increment(error)) {
    const bool is_of_tool = entry->path().filename().string().starts_with('.');  // .git, .venv
    if (is_of_tool || entry.depth() + 1 >= depth) entry.disable_recursion_pending();
    if (std::error_code ignored; entry->is_symlink(ignored)) HideFromSandbox(entry->path());
  }
}

}  // namespace

void HideStaffFiles(const Site& site, const Course& course) {
  constexpr int kDepthOfCourse = 4;  // as in tests/LAB/known_bugs/FILE
  for (const Site& tree : {site, Site::Find()}) {
    HideFromSandbox(tree.root);
    HideFromSandbox(tree.build);
  }
  // handout/machine.py chooses the cache.
  for (const auto& [variable, below] :
       {std::pair("XDG_CACHE_HOME", "/raftlab"), std::pair("HOME", "/.cache/raftlab"),
        std::pair("TMPDIR", "")}) {
    if (const char* folder = std::getenv(variable)) HideFromSandbox(std::string(folder) + below);
  }
  HideWithLinkTargets(course.folder, kDepthOfCourse);
  HideFromSandbox(course.grading.key);
}

void HideGrades(const std::string& folder) { HideWithLinkTargets(folder, 1); }

void HideSubmission(const std::string& path) {
  constexpr std::string_view kNeededByCompiler[] = {"bin",     "include", "lib",  "lib64",
                                                    "libexec", "local",   "share"};
  HideFromSandbox(path);
  std::error_code is_absent;
  const std::filesystem::path around = std::filesystem::canonical(path, is_absent).parent_path();
  if (std::ranges::count(kNeededByCompiler, around.filename().string()) == 0)
    HideFromSandbox(around);
}

}  // namespace grading
