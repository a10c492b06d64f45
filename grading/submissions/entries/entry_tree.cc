// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/entries/entry_tree.h"

#include <algorithm>

#include "grading/submissions/file_names.h"
#include "grading/tables/text.h"
#include "runner/own_files.h"

namespace grading {

bool WantedFiles::Has(const std::string& path) const {
  if (BuildFolderOf(path).empty()) return names.contains(LastPart(NormalPath(path).value_or("")));
  return std::ranges::any_of(
      in_builds, [&](const std::string& end) { return ("/" + path).ends_with("/" + end); });
}

void WantedFiles::Add(const WantedFiles& more) {
  names.insert(more.names.begin(), more.names.end());
  in_builds.insert(more.in_builds.begin(), more.in_builds.end());
}

std::set<std::string> EntryTree::FilesBelow(const std::string& folder) {
  const std::string prefix = folder.empty() ? top_ : top_ + folder + "/";
  std::set<std::string> paths;
  for (auto it = files_.lower_bound(prefix); it != files_.end() && it->first.starts_with(prefix);
       ++it) {
    const std::string path = it->first.substr(top_.size());
    if (BuildFolderOf(path).empty()) paths.insert(path);
  }
  return paths;
}

std::optional<std::string> EntryTree::Read(const std::string& path) {
  if (chosen_.contains(path)) return repair_(path, chosen_.at(path));
  const auto file = files_.find(top_ + path);
  if (file == files_.end()) {
    const std::string build = BuildFolderOf(path);
    const auto is_that_folder = [&](const std::string& it) {
      return NormalPath(it) == NormalPath(top_ + build);
    };
    if (build.empty() || std::ranges::none_of(entries_.build_folders, is_that_folder))
      return std::nullopt;
    unread_.in_builds.insert(path);
    for (std::string folder = ParentOf(path); !folder.empty(); folder = ParentOf(folder)) {
      unread_.in_builds.insert(folder + "/");
    }
    return std::nullopt;
  }
  const Entry& entry = *file->second.back();
  if (entry.content.has_value())
    return repair_(path, FromWideText(*entry.content).value_or(*entry.content));
  if (entry.bytes > kLargestFile) {
    too_large_.insert(file->first);
  } else if (unread_.names.size() < kMostGatheredFiles) {
    unread_.names.insert(LastPart(path));
    WantNeighbours(path);
  }
  return std::nullopt;
}

// The headers of a library include each other, and each link of that chain would cost a pass.
void EntryTree::WantNeighbours(const std::string& path) {
  constexpr size_t kMostNeighbours = 100;
  const std::string folder = ParentOf(path);
  if (folder.empty() || IsSource(path)) return;
  std::set<std::string> neighbours = FilesBelow(folder);
  std::erase_if(neighbours, [](const std::string& it) { return !IsHeader(it); });
  if (neighbours.size() > kMostNeighbours) return;
  for (const std::string& it : neighbours) unread_.names.insert(LastPart(it));
}

}  // namespace grading
