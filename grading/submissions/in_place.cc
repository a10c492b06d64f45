// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/in_place.h"

#include <algorithm>

#include "runner/own_files.h"

namespace grading {
namespace {

// Returns the folder around `home` with its slash, if a file marks it as a handout or a student's folder.
std::optional<std::string> WorkspaceAround(const std::string& home, const PlainFiles& files) {
  std::string top = home.substr(0, home.size() - LastPart(home).size());
  if (files.contains(top + "raftlab.json") || files.contains(top + "MANIFEST.sha256")) return top;
  return std::nullopt;
}

// The folders with the lab's name that have a listed file, under its exact name, with the student's work.
std::set<std::string> FoldersWithWork(const std::string& lab, const Candidates& candidates) {
  std::set<std::string> folders;
  for (const auto& [wanted, of_file] : candidates) {
    if (ParentOf(wanted) != lab) continue;
    for (const Candidate& it : of_file) {
      if (it.is_skeleton || it.likeness != Likeness::kSame) continue;
      if (IsInItsLab(it.path, wanted)) folders.insert(it.folder());
    }
  }
  return folders;
}

// The outermost workspace comes first, because all others in it are the student's backups.
std::optional<std::string> FindHome(const std::string& lab, const PlainFiles& files,
                                    const Candidates& candidates) {
  const std::set<std::string> with_work = FoldersWithWork(lab, candidates);
  const std::string fullest = HomeOf(lab, candidates);
  std::optional<std::string> home;
  if (with_work.contains(fullest)) home = fullest;
  for (const std::string& folder : with_work) {
    const std::optional<std::string> workspace = WorkspaceAround(folder, files);
    if (workspace.has_value() && home.value_or(fullest).starts_with(*workspace)) home = folder;
  }
  return home;
}

std::set<std::string> OwnFilesBelow(const std::string& home, const PlainFiles& files,
                                    const std::vector<std::string>& given) {
  const std::string prefix = home + "/";
  std::set<std::string> paths;
  for (const auto& [path, same] : files) {
    if (path.starts_with(prefix)) paths.insert(path.substr(prefix.size()));
  }
  std::set<std::string> own;
  for (const std::string& path : OwnFilesAmong(paths, LastPart(home), given)) {
    own.insert(prefix + path);
  }
  return own;
}

// Decides about the candidates of the listed files of one lab.
class GuessFilter {
 public:
  GuessFilter(const LabInPlace& lab, const LabsInPlace& all, const PlainFiles& files) : lab_(lab) {
    for (const auto& [name, each] : all) own_.insert(each.own.begin(), each.own.end());
    for (const std::string& path : lab.own) {
      const std::string text = files.at(path).back()->content.value_or("");
      for (const std::string& it : OutlineOf(text).includes) included_.insert(LastPart(it));
    }
  }

  void Filter(const std::string& wanted, std::vector<Candidate>* candidates) const {
    const std::string place = lab_.home + "/" + LastPart(wanted);
    const auto exact = std::ranges::find(*candidates, place, &Candidate::path);
    if (exact == candidates->end()) {
      // The build links one of the student's sources under any name. So a renamed source is not missing.
      const auto is_renamed = [&](const Candidate& it) {
        return lab_.own.contains(it.path) && it.likeness <= Likeness::kCopy;
      };
      if (IsSource(wanted) && std::ranges::any_of(*candidates, is_renamed)) candidates->clear();
      std::erase_if(*candidates, [&](const Candidate& it) { return !MayFillGap(it, wanted); });
      return;
    }
    const bool is_untouched = exact->is_skeleton;
    std::erase_if(*candidates, [&](const Candidate& it) {
      return it.path != place && !MayBeRival(it, is_untouched);
    });
  }

 private:
  // The listed file is missing.
  bool MayFillGap(const Candidate& it, const std::string& wanted) const {
    if (IsSource(wanted)) return !own_.contains(it.path);
    if (!included_.contains(LastPart(wanted))) return false;
    const bool is_used_as_it_is = it.likeness != Likeness::kSame && it.is_included;
    return !own_.contains(it.path) || !is_used_as_it_is;
  }

  // The listed file is in its place. Outside of a workspace, a student may still have handed in a
  // correction beside the lab's folder, or a second version of that folder. Then a person must look.
  bool MayBeRival(const Candidate& it, bool is_untouched) const {
    if (own_.contains(it.path)) return false;
    if (lab_.workspace.has_value() && it.path.starts_with(*lab_.workspace)) return false;
    // Beside an untouched skeleton, only a copy in a subfolder is no rival.
    return !(is_untouched ? it.folder() : it.path).starts_with(lab_.home + "/");
  }

  const LabInPlace& lab_;
  std::set<std::string> own_;       // of all labs that are in place
  std::set<std::string> included_;  // the names in the #include lines of this lab's files
};

}  // namespace

LabsInPlace FindLabsInPlace(const PlainFiles& files, const std::vector<EditableFile>& editable,
                            const Candidates& candidates) {
  std::map<std::string, std::vector<const EditableFile*>> listed;  // by lab
  for (const EditableFile& file : editable) listed[ParentOf(file.path)].push_back(&file);
  LabsInPlace labs;
  for (const auto& [lab, of_lab] : listed) {
    const std::optional<std::string> home = FindHome(lab, files, candidates);
    if (!home.has_value()) continue;
    const auto is_missing_header = [&](const EditableFile* file) {
      if (!file->required || !file->is_needed || !IsHeader(file->path)) return false;
      return !files.contains(*home + "/" + LastPart(file->path));
    };
    if (std::ranges::any_of(of_lab, is_missing_header)) continue;
    labs[lab] = {.home = *home,
                 .own = OwnFilesBelow(*home, files, of_lab[0]->given),
                 .workspace = WorkspaceAround(*home, files)};
  }
  return labs;
}

void DropNeedlessGuesses(const LabsInPlace& labs, const PlainFiles& files, Candidates* candidates) {
  for (const auto& [name, lab] : labs) {
    const GuessFilter filter(lab, labs, files);
    for (auto& [wanted, of_file] : *candidates) {
      if (ParentOf(wanted) == name) filter.Filter(wanted, &of_file);
    }
  }
}

}  // namespace grading
