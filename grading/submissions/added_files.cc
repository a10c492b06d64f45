// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/added_files.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/source_text.h"
#include "grading/tables/text.h"
#include "runner/labs.h"
#include "runner/solution/outline.h"

namespace grading {
namespace {

// The name of an added file in the tree: "my_log.cc" for "my log.cc.txt". Empty if it is no C++.
std::string NameInTree(const std::string& path) {
  std::string name = LastPart(path);
  if (name.ends_with(".txt")) name.resize(name.size() - 4);
  if (name.starts_with('.') || name.size() > 128 || !(IsSource(name) || IsHeader(name))) return "";
  const auto is_odd = [](char c) {
    return !absl::ascii_isalnum(c) && !absl::StrContains(".-+", c);
  };
  std::ranges::replace_if(name, is_odd, '_');
  return name;
}

// Does the text open the lab's namespace, and does it include one of the lab's listed files?
std::pair<bool, bool> TiesOf(const std::string& text, const LabPlace& lab) {
  const std::vector<std::string> tokens = TokensOf(text);
  const std::vector<std::string> opening = {"namespace", lab.lab, "{"};
  return {std::search(tokens.begin(), tokens.end(), opening.begin(), opening.end()) != tokens.end(),
          std::ranges::any_of(OutlineOf(text).includes, [&](const std::string& path) {
            return lab.names.contains(LastPart(path));
          })};
}

class AddedFileFinder {
 public:
  AddedFileFinder(const std::vector<LabPlace>& labs, std::set<std::string> included)
      : labs_(labs), included_(std::move(included)) {}

  AddedFiles Find(const PlainFiles& files) {
    for (const auto& [path, same] : files) Assign(path, *same.back());
    for (const LabPlace& lab : labs_) {
      Subfolders subfolders;
      for (const std::string& home : HomesOf(lab)) FindOwnFiles(files, lab, home, &subfolders);
      if (!IsWithinLimits(lab)) found_[lab.lab].clear();
      AddSubfolders(subfolders, lab);
      for (const File& file : found_[lab.lab]) {
        if (!file.entry->content.has_value()) result_.unread.insert(LastPart(file.path));
        for (const std::string& it : OutlineOf(file.text).includes) included_.insert(LastPart(it));
      }
    }
    for (const LabPlace& lab : labs_) {
      // A file that keeps its name comes before one that would take this name.
      std::vector<File>& of_lab = found_[lab.lab];
      std::stable_partition(of_lab.begin(), of_lab.end(), [&](const File& file) {
        return NameFor(file, lab) == LastPart(file.path);
      });
      for (const File& file : of_lab) Take(file, lab);
    }
    return std::move(result_);
  }

 private:
  struct File {
    std::string path;
    const Entry* entry = nullptr;
    std::string text;
    std::string below;  // "util/log.h" for a file in a subfolder; otherwise empty
  };
  using Files = std::vector<File>;
  using Subfolders = std::map<std::string, Files>;  // by the folder right below the lab's folder

  static File FileOf(const std::string& path, const Entry& entry) {
    const std::string content = entry.content.value_or("");
    return {path, &entry, FromWideText(content).value_or(content)};
  }

  static std::set<std::string> HomesOf(const LabPlace& lab) {
    return lab.in_place != nullptr ? std::set{lab.in_place->home} : lab.folders;
  }

  // Returns the innermost folder around the path that is the home of any lab.
  std::string HomeAround(const std::string& path) const {
    const auto is_home = [this](const std::string& folder) {
      return std::ranges::any_of(labs_,
                                 [&](const auto& it) { return it.folders.contains(folder); });
    };
    std::string home = ParentOf(path);
    while (!home.empty() && !is_home(home)) home = ParentOf(home);
    return home;
  }

  // Applies the rule of runner/own_files.h to one home of the lab. Unless the lab is in place, Assign()
  // has the files in the home itself, and the home of another lab is no subfolder.
  void FindOwnFiles(const PlainFiles& files, const LabPlace& lab, const std::string& home,
                    Subfolders* subfolders) {
    const std::string prefix = home.empty() ? "" : home + "/";
    std::set<std::string> paths;
    for (const std::string& path : lab.taken) {
      if (ParentOf(path) == home) paths.insert(LastPart(path));
    }
    for (const auto& [path, same] : files) {
      const bool is_below =
          lab.in_place != nullptr ? path.starts_with(prefix) : HomeAround(path) == home;
      if (is_below) paths.insert(path.substr(prefix.size()));
    }
    for (const std::string& below : OwnFilesAmong(paths, lab.lab, lab.given)) {
      const std::string path = prefix + below;
      if (lab.taken.contains(path)) continue;
      File file = FileOf(path, *files.at(path).back());
      if (const size_t slash = below.find('/'); slash != std::string::npos) {
        file.below = below;
        (*subfolders)[prefix + below.substr(0, slash)].push_back(std::move(file));
      } else if (lab.in_place != nullptr) {
        found_[lab.lab].push_back(std::move(file));
      }
    }
  }

  // A subfolder may hold anything, so it is taken only as far as the limits allow. One with an included
  // header comes first. Only such a one counts if the lab's folder has another name than the lab.
  void AddSubfolders(const Subfolders& subfolders, const LabPlace& lab) {
    const auto is_included = [this](const File& it) {
      return included_.contains(LastPart(it.path));
    };
    for (const bool has_included : {true, false}) {
      for (const auto& [subfolder, more] : subfolders) {
        if (std::ranges::any_of(more, is_included) != has_included) continue;
        if (!has_included && LastPart(ParentOf(subfolder)) != lab.lab) continue;
        Files all = found_[lab.lab];
        all.insert(all.end(), more.begin(), more.end());
        if (ExceededLimitOf(lab, all).empty()) found_[lab.lab] = std::move(all);
      }
    }
  }

  static std::string ExceededLimitOf(const LabPlace& lab, const Files& files) {
    int64_t bytes = lab.bytes;
    for (const File& file : files) bytes += std::min(file.entry->bytes, int64_t{1} << 40);
    return ExceededLimit(lab.lab, lab.files + std::ssize(files), bytes);
  }

  // In a flat upload, several labs share a folder. Then the file's namespace names its lab.
  void Assign(const std::string& path, const Entry& entry) {
    const std::string name = NameInTree(path);
    if (name.empty()) return;
    std::vector<const LabPlace*> labs;
    for (const LabPlace& lab : labs_) {
      if (lab.in_place == nullptr && lab.folders.contains(ParentOf(path))) labs.push_back(&lab);
    }
    const auto is_given = [&](const LabPlace* lab) { return IsNameAmong(name, lab->given); };
    if (labs.empty() || std::ranges::all_of(labs, is_given)) return;
    std::erase_if(labs, is_given);
    const File file = FileOf(path, entry);
    // Of equal ties, the last lab wins, because it builds on the others. Without ties, the first.
    const LabPlace* best = labs[0];
    std::pair<bool, bool> best_ties;
    for (const LabPlace* lab : labs) {
      const std::pair<bool, bool> ties = TiesOf(file.text, *lab);
      if (!(ties.first || ties.second) || ties < best_ties) continue;
      best = lab;
      best_ties = ties;
    }
    // Each lab may have a copy of a header. The build drops the unused ones.
    if (IsSource(name) || best_ties.first) labs = {best};
    for (const LabPlace* lab : labs) found_[lab->lab].push_back(file);
  }

  bool IsWithinLimits(const LabPlace& lab) {
    const std::vector<File>& files = found_[lab.lab];
    const std::string exceeded = ExceededLimitOf(lab, files);
    if (files.empty() || exceeded.empty()) return true;
    result_.findings.push_back({Finding::Severity::kWarning, "too-large",
                                exceeded + ", so only those that lab.json lists were taken."});
    for (const File& file : files) result_.reported.insert(file.path);
    return false;
  }

  static bool HasInPlace(const LabPlace& lab, const std::string& name) {
    if (lab.in_place == nullptr) return false;
    return std::ranges::count(lab.in_place->own, name, LastPart) > 0;
  }

  // A platform or a browser may have renamed a header: "timer-1.h" for an included "timer.h".
  std::string NameFor(const File& file, const LabPlace& lab) const {
    if (!file.below.empty()) return file.below;
    std::string name = lab.in_place != nullptr ? LastPart(file.path) : NameInTree(file.path);
    if (IsSource(name) || included_.contains(LastPart(file.path))) return name;
    for (const std::string& wanted : included_) {
      if (!IsHeader(wanted) || wanted != NameInTree(wanted)) continue;
      if (lab.names.contains(wanted) || IsNameAmong(wanted, lab.given)) continue;
      if (HasInPlace(lab, wanted)) continue;
      if (name.substr(name.rfind('.')) != wanted.substr(wanted.rfind('.'))) continue;
      const auto likeness = LikenessOf(name.substr(0, name.rfind('.')) + ".h",
                                       KeyOf(wanted.substr(0, wanted.rfind('.'))) + ".h", {});
      if (likeness.has_value() && *likeness <= Likeness::kCopy) return wanted;
    }
    return name;
  }

  void Take(const File& file, const LabPlace& lab) {
    const std::string name = NameFor(file, lab);
    if (!file.entry->content.has_value() || lab.names.contains(name)) return;
    const std::string path = absl::StrCat(lab.lab, "/", name);
    const std::string code = CodeOf(file.text);
    const auto [first, is_new] = codes_.emplace(path, code);
    if (is_new) {
      if (IsHeader(name) || sources_.emplace(lab.lab, code).second) result_.paths[path] = file.path;
    } else if (first->second != code && result_.paths.contains(path)) {
      result_.reported.insert(file.path);
      result_.findings.push_back(RivalsFinding(path, result_.paths[path], {file.path}));
    }
  }

  const std::vector<LabPlace>& labs_;
  std::set<std::string> included_;
  std::map<std::string, std::vector<File>> found_;         // by lab
  std::map<std::string, std::string> codes_;               // CodeOf(), by the path in the tree
  std::set<std::pair<std::string, std::string>> sources_;  // lab and code, to skip exact copies
  AddedFiles result_;
};

}  // namespace

Finding RivalsFinding(const std::string& wanted, const std::string& taken,
                      std::vector<std::string> rivals) {
  for (std::string& path : rivals) path = ShowPath(path);
  return {Finding::Severity::kWarning, "ambiguous",
          absl::StrCat("Several files could be ", wanted, ", and they differ. ", ShowPath(taken),
                       " was taken, and not ", SomeOf(rivals, 3), ".")};
}

AddedFiles FindAddedFiles(const PlainFiles& files, const std::vector<LabPlace>& labs,
                          std::set<std::string> included) {
  return AddedFileFinder(labs, std::move(included)).Find(files);
}

}  // namespace grading
