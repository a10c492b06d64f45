// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/source_tree.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "runner/own_files.h"
#include "runner/solution/outline.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

namespace fs = std::filesystem;

class Gatherer {
 public:
  Gatherer(SourceTree* tree, std::vector<std::string> labs, const std::set<std::string>& ours)
      : tree_(tree), labs_(std::move(labs)), ours_(ours) {}

  // The search is breadth first, so that the limit cuts off the most distant files.
  Texts Gather(const std::vector<std::string>& first) {
    for (const std::string& path : first) Offer(path);
    for (; !waiting_.empty() && HasRoom(); waiting_.pop_front()) {
      const std::string& path = waiting_.front();
      std::optional<std::string> text = tree_->Read(path);
      if (!text.has_value() || IsInTheWay(path)) continue;
      if (offers_all_ && absl::StrContains(*text, '\0')) continue;  // a picture, for example
      bytes_ += text->size();
      FollowIncludes(path, OutlineOf(*text));
      texts_[path] = *std::move(text);
    }
    return std::move(texts_);
  }

 private:
  bool HasRoom() const { return texts_.size() < kMostGatheredFiles && bytes_ < kMostGatheredBytes; }

  void Offer(const std::string& path) {
    if (ours_.contains(path) || !IsPortablePath(path)) return;
    if (offered_.insert(path).second) waiting_.push_back(path);
  }

  void FollowIncludes(const std::string& path, const Outline& outline) {
    for (const auto* names : {&outline.includes, &outline.probes}) {
      for (const std::string& name : *names) {
        if (ours_.contains(name)) continue;  // raft/sim/sim.h must not hide "sim/sim.h"
        for (const std::string& place : PlacesOfInclude(path, name, labs_)) Offer(place);
      }
    }
    if (outline.has_computed_include && !std::exchange(offers_all_, true)) OfferAll();
  }

  // Only the preprocessor knows which file a macro names.
  void OfferAll() {
    for (const std::string& folder : {labs_.front(), std::string()}) {
      for (const std::string& path : tree_->FilesBelow(folder)) Offer(path);
    }
  }

  // An archive may have a file "a" beside a file "a/b", but no disk can.
  bool IsInTheWay(const std::string& path) const {
    for (fs::path above = fs::path(path).parent_path(); !above.empty();
         above = above.parent_path()) {
      if (ours_.contains(above) || texts_.contains(above)) return true;
    }
    const std::string folder = path + "/";
    const auto given = ours_.lower_bound(folder);
    const auto gathered = texts_.lower_bound(folder);
    return (given != ours_.end() && given->starts_with(folder)) ||
           (gathered != texts_.end() && gathered->first.starts_with(folder));
  }

  SourceTree* const tree_;
  const std::vector<std::string> labs_;  // the own one first
  const std::set<std::string>& ours_;
  std::set<std::string> offered_;
  std::deque<std::string> waiting_;
  bool offers_all_ = false;
  Texts texts_;
  size_t bytes_ = 0;
};

}  // namespace

DiskTree::DiskTree(std::string top, std::map<std::string, std::string> moved)
    : top_(std::move(top)), moved_(std::move(moved)) {
  for (const std::string& lab : LabFoldersIn(top_)) {
    if (RootWith(top_, lab) != top_) moved_.emplace(lab, InTree(top_, lab));
  }
}

std::set<std::string> DiskTree::FilesBelow(const std::string& folder) {
  const fs::path place = PlaceOf(folder);
  // In a student's folder, a link at the top leads to all files of the framework.
  auto options = fs::directory_options::skip_permission_denied;
  if (!folder.empty()) options |= fs::directory_options::follow_directory_symlink;
  std::set<std::string> paths;
  std::error_code error;
  for (fs::recursive_directory_iterator it(place, options, error); !error && it != fs::end(it);
       it.increment(error)) {
    const bool is_too_deep = it.depth() > kDeepestSubfolder;  // links may form a circle
    if (is_too_deep || IsBuildFolder(it->path().filename().string()))
      it.disable_recursion_pending();
    std::error_code ignored;
    if (it->is_regular_file(ignored)) paths.insert(folder / it->path().lexically_relative(place));
  }
  return paths;
}

std::optional<std::string> DiskTree::Read(const std::string& path) {
  constexpr uintmax_t kLargestText = 16 << 20;
  std::error_code error;
  if (fs::file_size(PlaceOf(path), error) > kLargestText || error) return std::nullopt;
  absl::StatusOr<std::string> text = ReadTextFile(PlaceOf(path));
  if (!text.ok()) return std::nullopt;
  return *std::move(text);
}

std::string DiskTree::PlaceOf(const std::string& path) const {
  const auto lab = moved_.find(TopFolderOf(path));
  return lab == moved_.end() ? top_ + "/" + path : lab->second + path.substr(lab->first.size());
}

std::optional<std::string> DiskTree::PathAt(const std::string& place) const {
  const auto inside = [&](const std::string& folder,
                          const fs::path& name) -> std::optional<std::string> {
    if (!place.starts_with(folder + "/")) return std::nullopt;
    // A path that leaves the tree and comes back works on this machine only, so it counts as outside.
    const std::string path = (name / place.substr(folder.size() + 1)).lexically_normal();
    return path.starts_with("../") ? std::nullopt : std::optional(path);
  };
  for (const auto& [lab, folder] : moved_) {
    if (auto path = inside(folder, lab)) return path;
  }
  return inside(top_, "");
}

Texts GatherFiles(SourceTree* tree, const LabFolder& lab,
                  const std::vector<std::string>& other_labs, const std::set<std::string>& ours) {
  std::vector<std::string> first = lab.listed;
  for (std::string& path : SourcesAmong(tree->FilesBelow(lab.name), lab)) {
    first.push_back(std::move(path));
  }
  std::vector<std::string> labs = {lab.name};
  labs.insert(labs.end(), other_labs.begin(), other_labs.end());
  return Gatherer(tree, std::move(labs), ours).Gather(first);
}

std::vector<std::string> PlacesOfInclude(const std::string& includer, const std::string& name,
                                         const std::vector<std::string>& labs) {
  std::vector<std::string> places = {fs::path(includer).parent_path(), ""};
  places.insert(places.end(), labs.begin(), labs.end());
  for (std::string& place : places) place = (fs::path(place) / name).lexically_normal();
  return places;
}

std::vector<std::string> SourcesAmong(const std::set<std::string>& paths, const LabFolder& lab) {
  const std::string prefix = lab.name + "/";
  std::set<std::string> inside;
  for (const std::string& path : paths) {
    if (path.starts_with(prefix)) inside.insert(path.substr(prefix.size()));
  }
  std::vector<std::string> sources;
  std::map<std::string, int> sizes;  // of the subfolders
  for (const std::string& path : OwnFilesAmong(inside, lab.name, lab.given)) {
    if (!IsSource(path)) continue;
    sources.push_back(prefix + path);
    ++sizes[TopFolderOf(path)];
  }
  // The examples of a large library must not crowd out a small subfolder of the student's.
  Sort(sources, {}, [&](const std::string& path) {
    const bool is_added = std::ranges::count(lab.listed, path) == 0;
    return std::tuple(IsInSubfolder(path), is_added,
                      sizes[TopFolderOf(path.substr(prefix.size()))]);
  });
  sources.resize(std::min(sources.size(), kMostTriedSources));
  return sources;
}

bool IsPortablePath(const std::string& path) {
  constexpr size_t kLongestPortablePath = 400;  // bytes; a platform adds folders of its own
  constexpr size_t kMostParts = 24;
  if (path.size() > kLongestPortablePath || PlainText(path) != path) return false;
  if (path.find_first_of("\t\n\\") != std::string::npos) return false;
  const std::vector<std::string> parts = absl::StrSplit(path, '/');
  const auto is_unusable = [](const std::string& part) {
    if (part.empty() || part == "." || part == ".." || part == ".git") return true;
    // A compiler trusts a precompiled header, and the build writes the other two kinds of files.
    return part.ends_with(".gch") || part.ends_with(".pch") || part.ends_with(".so") ||
           absl::StrContains(part, ".unit");
  };
  return parts.size() <= kMostParts && std::ranges::none_of(parts, is_unusable);
}

std::string TopFolderOf(const std::string& path) { return path.substr(0, path.find('/')); }

}  // namespace runner
