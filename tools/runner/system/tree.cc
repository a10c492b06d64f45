// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/tree.h"

#include <filesystem>

namespace runner {
namespace {

constexpr char kElectives[] = "/electives";

bool HasEntry(const std::string& folder, const std::string& name) {
  std::error_code ignored;
  return std::filesystem::exists(folder + "/" + name, ignored);
}

}  // namespace

std::string RootWith(const std::string& tree, const std::string& name) {
  return !HasEntry(tree, name) && HasEntry(tree + kElectives, name) ? tree + kElectives : tree;
}

std::vector<std::string> LabFoldersIn(const std::string& tree) {
  std::vector<std::string> folders;
  for (const std::string& home : {tree, tree + kElectives}) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(home, ignored)) {
      if (HasEntry(entry.path(), "lab.json")) folders.push_back(entry.path().filename());
    }
  }
  return folders;
}

}  // namespace runner
