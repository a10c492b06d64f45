// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/selection.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/added_files.h"
#include "grading/submissions/candidates.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/in_place.h"
#include "grading/submissions/plain_files.h"
#include "grading/submissions/source_text.h"
#include "grading/tables/text.h"
#include "runner/documents/submit_note.h"
#include "runner/labs.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

using Severity = Finding::Severity;

class Selector {
 public:
  // With `ours`, the labs that are in place are taken as written.
  Selector(const Entries& entries, const std::vector<EditableFile>& editable,
           const std::set<std::string>* ours)
      : entries_(entries),
        editable_(editable),
        ours_(ours),
        all_files_(FindPlainFiles(entries, &selection_.findings)),
        files_(WithoutFramework(all_files_)),
        candidates_(FindCandidates(files_, editable)),
        in_place_(FindLabsInPlace(files_, editable, candidates_)) {
    for (const auto& [path, same] : all_files_) spellings_.emplace(Folded(path), path);
  }

  Selection Select(const std::set<std::string>& documents) {
    reported_ = documents;
    DropNeedlessGuesses(in_place_, files_, &candidates_);
    for (const auto& [name, lab] : in_place_) {
      if (IsAsWritten(name)) DropIncludedCandidates(name, lab);
    }
    // Headers come first, because a source may depend on the choice of its header.
    for (const bool is_header : {true, false}) {
      for (const EditableFile& file : editable_) {
        if (IsHeader(file.path) == is_header) Choose(file);
      }
    }
    TakeAddedFiles();
    ReportMissing();
    for (auto& [path, text] : selection_.contents) {
      if (!IsAsWritten(TopFolderOf(path)) && !reached_.contains(path)) MendIncludes(path, &text);
    }
    ReadSubmitNote();
    ReportPlaces();
    ReportTheRest();
    return std::move(selection_);
  }

 private:
  // A finding about a file of a later stage asks for no review yet.
  void Add(Severity severity, const std::string& kind, const std::string& text,
           const EditableFile* file = nullptr) {
    Finding finding = {.severity = severity, .kind = kind, .text = text};
    if (file != nullptr && severity != Severity::kNote) finding.stages = file->stages;
    if (file != nullptr && !file->is_needed) finding = {.kind = "later-stage", .text = text};
    selection_.findings.push_back(std::move(finding));
  }

  void Choose(const EditableFile& file) {
    std::vector<Candidate>& candidates = candidates_[file.path];
    if (IsAsWritten(ParentOf(file.path)) && !file.is_optional) {
      const std::string place = InPlace(ParentOf(file.path))->home + "/" + LastPart(file.path);
      if (!files_.contains(place)) candidates.clear();
    }
    const bool has_header = taken_.contains(file.path.substr(0, file.path.rfind('.')) + ".h");
    candidates = WithoutAddedFiles(candidates, file, has_header);
    if (candidates.empty()) return;
    const LabInPlace* const in_place = InPlace(ParentOf(file.path));
    const std::string home =
        in_place != nullptr ? in_place->home : HomeOf(ParentOf(file.path), candidates_);
    DropFilesOfSubfolders(file, home, &candidates);
    if (candidates.empty()) return;
    Sort(candidates, {}, [&](const Candidate& it) {
      return std::tuple(it.likeness == Likeness::kBackup, it.is_skeleton, it.folder() != home,
                        it.likeness, std::ranges::count(it.path, '/'));
    });
    const Candidate& chosen = candidates.front();
    std::vector<std::string> rivals;
    for (const Candidate& other : candidates) {
      listed_.insert(other.path);
      if (other.code == chosen.code) continue;
      // The skeleton is a rival only in the place of the file, and for a doubtful candidate.
      const bool is_doubtful = chosen.likeness == Likeness::kLoose || chosen.folder() != home;
      if (other.is_skeleton && !(is_doubtful && other.folder() == home)) {
        skeletons_.Add(ShowPath(other.path));
        reported_.insert(other.path);
      } else if (other.likeness != Likeness::kBackup || chosen.is_skeleton) {
        rivals.push_back(other.path);
        reported_.insert(other.path);
      }
    }
    if (!rivals.empty()) {
      const Finding finding = RivalsFinding(file.path, chosen.path, rivals);
      Add(finding.severity, finding.kind, finding.text, &file);
    }
    Take(file, chosen);
    // The lab may have built locally without this source. So it is linked only if it is needed.
    const bool fills_gap =
        in_place != nullptr && !files_.contains(absl::StrCat(home, "/", LastPart(file.path)));
    if (fills_gap && IsSource(file.path)) selection_.added.insert(file.path);
  }

  const LabInPlace* InPlace(const std::string& lab) const {
    const auto found = in_place_.find(lab);
    return found == in_place_.end() ? nullptr : &found->second;
  }

  bool IsAsWritten(const std::string& lab) const {
    return ours_ != nullptr && InPlace(lab) != nullptr;
  }

  // raft/util/raft_log.h resembles raft.h, but is an added file. So is raft/net/messages.h, if a file
  // includes it by this path.
  void DropFilesOfSubfolders(const EditableFile& file, const std::string& home,
                             std::vector<Candidate>* candidates) const {
    const bool is_at_home = std::ranges::any_of(*candidates, [&](const Candidate& it) {
      return it.folder() == home && it.likeness == Likeness::kSame;
    });
    if (LastPart(home) != ParentOf(file.path) || (file.required && !is_at_home)) return;
    std::erase_if(*candidates, [&](const Candidate& it) {
      if (!it.path.starts_with(home + "/") || it.folder() == home) return false;
      if (it.likeness == Likeness::kLoose) return true;
      return IsSource(it.path) ? !is_at_home : IsIncludedWithFolder(it.path);
    });
  }

  bool IsIncludedWithFolder(const std::string& header) const {
    return std::ranges::any_of(files_, [&](const auto& file) {
      const Outline outline = OutlineOf(file.second.back()->content.value_or(""));
      return std::ranges::any_of(outline.includes, [&](const std::string& included) {
        return included != LastPart(included) && ("/" + header).ends_with("/" + included);
      });
    });
  }

  void Take(const EditableFile& file, const Candidate& chosen) {
    const std::string shown = ShowPath(chosen.path);
    reported_.insert(chosen.path);
    if (chosen.copies > 1) {
      Add(Severity::kWarning, "duplicate",
          absl::StrCat(shown, " is there ", chosen.copies, " times; the last one was taken."));
    }
    if (!chosen.text.has_value()) {
      const bool is_large = chosen.entry->bytes > kLargestFile;
      return Add(Severity::kError, is_large ? "too-large" : "unreadable",
                 is_large ? TooLarge(shown) : absl::StrCat(shown, " could not be read."), &file);
    }
    if (chosen.likeness != Likeness::kSame) {
      Add(Severity::kNote, "renamed", absl::StrCat(shown, " was taken as ", file.path, "."));
    }
    if (chosen.text != chosen.entry->content) {
      Add(Severity::kNote, "encoding",
          absl::StrCat(shown, " was converted from UTF-16 or UTF-32 to UTF-8."));
    } else if (absl::StrContains(*chosen.text, '\0')) {
      Add(Severity::kWarning, "no-text",
          absl::StrCat(shown, " is not plain text: save it as UTF-8."));
    }
    selection_.contents[file.path] = *chosen.text;
    if (chosen.is_skeleton) selection_.untouched.insert(file.path);
    selection_.committed[file.path] = chosen.entry->committed;
    taken_[file.path] = &chosen;
    for (const std::string& it : chosen.outline.includes) included_names_.insert(LastPart(it));
  }

  std::vector<LabPlace> Places() const {
    std::vector<LabPlace> labs;
    for (const EditableFile& file : editable_) {
      const std::string name = ParentOf(file.path);
      auto lab = std::ranges::find(labs, name, &LabPlace::lab);
      if (lab == labs.end()) {
        lab = labs.insert(lab, {.lab = name, .given = file.given, .in_place = InPlace(name)});
      }
      lab->names.insert(LastPart(file.path));
      if (!taken_.contains(file.path)) continue;
      const Candidate& taken = *taken_.at(file.path);
      lab->folders.insert(taken.folder());
      lab->taken.insert(taken.path);
      ++lab->files;
      lab->bytes += taken.entry->bytes;
    }
    return labs;
  }

  void TakeAddedFiles() {
    PlainFiles others = files_;
    std::erase_if(others, [&](const auto& file) { return listed_.contains(file.first); });
    // A lab that is in place keeps its files, also if another lab has guessed at one of them.
    for (const auto& [name, lab] : in_place_) {
      for (const std::string& path : lab.own) others.emplace(path, files_.at(path));
    }
    std::vector<LabPlace> places = Places();
    std::erase_if(places, [&](const LabPlace& it) { return IsAsWritten(it.lab); });
    const AddedFiles found = FindAddedFiles(others, places, included_names_);
    selection_.unread.names = found.unread;
    reported_.insert(found.reported.begin(), found.reported.end());
    for (const Finding& finding : found.findings) selection_.findings.push_back(finding);
    for (const auto& [wanted, path] : found.paths) {
      Candidate& added = candidates_[wanted].emplace_back(ReadCandidate(path, files_.at(path)));
      if (LastPart(path) != LastPart(wanted)) added.likeness = Likeness::kCopy;
      Take({.path = wanted}, added);
      selection_.added.insert(wanted);
    }
    for (const auto& [name, lab] : in_place_) {
      if (IsAsWritten(name)) TakeAsWritten(name, lab);
    }
  }

  std::vector<std::string> LabNames() const {
    std::set<std::string> labs;
    for (const EditableFile& file : editable_) labs.insert(ParentOf(file.path));
    return {labs.begin(), labs.end()};
  }

  // The path in the tree for an #include that works only on a disk that ignores letter case, as on macOS
  // and Windows. Any other #include stays as it is.
  std::string WithTrueCase(const std::string& top, const std::string& source,
                           const std::string& included) const {
    std::string found;
    for (const std::string& place : PlacesOfInclude(source, included, LabNames())) {
      if (all_files_.contains(top + place) || ours_->contains(place)) return included;
      const auto file = spellings_.find(Folded(top + place));
      if (file == spellings_.end() || !file->second.starts_with(top)) continue;
      if (found.empty()) found = file->second.substr(top.size());
    }
    if (!IsPortablePath(found) || Resolves(source, included)) return included;
    // <version> beside a file VERSION works as it is, and so does <error.h> beside Error.h.
    const bool may_be_standard = included.find_first_of("./") == included.npos;
    std::error_code ignored;
    const bool is_installed = std::filesystem::exists("/usr/include/" + included, ignored);
    return may_be_standard || is_installed || ResolvesElsewhere(included) ? included : found;
  }

  EntryTree TreeAt(const std::string& top) {
    const auto repair = [this, top](const std::string& source, const std::string& text) {
      const auto replace = [&](const std::string& included) {
        return NoteInclude(source, included, WithTrueCase(top, source, included));
      };
      return WithIncludes(WithIncludes(text, replace), replace, "<>");
    };
    return {top, entries_, all_files_, selection_.contents, repair};
  }

  Texts Gather(const std::string& name, EntryTree* tree) const {
    LabFolder lab = {.name = name};
    for (const EditableFile& file : editable_) {
      if (ParentOf(file.path) != name) continue;
      lab.listed.push_back(file.path);
      if (lab.given.empty()) lab.given = file.given;
    }
    std::set<std::string> ours = *ours_;
    for (const std::string& given : lab.given) ours.insert(name + "/" + given);
    return GatherFiles(tree, lab, LabNames(), ours);
  }

  // A file that the lab includes, such as common/messages.h, is no other version of a listed file.
  void DropIncludedCandidates(const std::string& name, const LabInPlace& place) {
    const std::string top = place.top();
    EntryTree tree = TreeAt(top);
    const Texts texts = Gather(name, &tree);
    for (auto& [wanted, candidates] : candidates_) {
      if (ParentOf(wanted) != name) continue;
      const std::string own_place = top + wanted;
      std::erase_if(candidates, [&](const Candidate& it) {
        return it.path != own_place && it.path.starts_with(top) &&
               texts.contains(it.path.substr(top.size()));
      });
    }
  }

  void TakeAsWritten(const std::string& name, const LabInPlace& place) {
    const std::string top = place.top();
    EntryTree tree = TreeAt(top);
    Texts texts = Gather(name, &tree);
    // A submission that does not build keeps its stray headers, as it does with guesses. So both selections
    // are mostly the same, and need only one build.
    for (const std::string& own : place.own) {
      const std::string path = own.substr(top.size());
      if (!IsHeader(path) || std::ssize(place.own) > kMostSolutionFiles) continue;
      if (auto text = tree.Read(path); text && IsPortablePath(path)) texts.emplace(path, *text);
    }
    selection_.unread.Add(tree.unread());
    for (const std::string& path : tree.too_large()) {
      selection_.excuses.push_back({Severity::kError, "too-large", TooLarge(ShowPath(path))});
    }
    const auto is_source = [](const std::string& path) { return IsSource(path); };
    if (const size_t sources = std::ranges::count_if(place.own, is_source);
        sources > kMostTriedSources) {
      selection_.excuses.push_back({Severity::kError, "too-many", TooMany(name, sources)});
    }
    for (const auto& [path, text] : texts) {
      if (TopFolderOf(path) != name) selection_.outside[name].insert(path);
      // Another lab's files come from that lab's home, and not from an old copy beside this lab.
      const LabInPlace* const owner = InPlace(TopFolderOf(path));
      if (owner != nullptr && owner->top() != top) continue;
      if (!taken_.contains(path)) {
        reached_.insert(path);
        Take({.path = path},
             reached_files_.emplace_back(ReadCandidate(top + path, all_files_.at(top + path))));
        selection_.added.insert(path);
      }
      if (selection_.contents.contains(path)) selection_.contents[path] = text;  // as repaired
    }
  }

  static std::string TooLarge(const std::string& shown) {
    return absl::StrCat(shown, " has more than ", kLargestFile >> 10, " KiB and was not taken.");
  }

  static std::string TooMany(const std::string& lab, size_t sources) {
    return absl::StrCat(lab, "/ has ", sources, " sources, and only ", kMostTriedSources,
                        " were tried. For the files that a solution uses, the limit is ",
                        kMostSolutionFiles, ".");
  }

  void ReportMissing() {
    std::set<std::string> taken;
    for (const auto& [path, candidate] : taken_) taken.insert(path);
    for (const EditableFile& file : editable_) {
      if (!file.is_needed || !candidates_[file.path].empty()) continue;
      if (IsLacking(file, taken, editable_)) {
        Add(Severity::kError, "missing-file", file.path + " is missing.", &file);
      } else if (file.is_optional) {
        Add(Severity::kNote, "missing-file", file.path + " is missing; the given one is used.");
      }
    }
  }

  bool IsGiven(const std::string& path) const {
    return std::ranges::any_of(editable_, [&](const EditableFile& file) {
      return ParentOf(file.path) == ParentOf(path) &&
             std::ranges::count(file.given, LastPart(path)) > 0;
    });
  }

  // Does the compiler find this #include of `source` as it is written? Then no header of the student
  // may take its place, however alike their names are.
  bool Resolves(const std::string& source, const std::string& included) const {
    if (IsFrameworkFolder(included.substr(0, included.find('/')))) return true;
    const std::string folders[] = {ParentOf(source), source.substr(0, source.find('/')), "."};
    return std::ranges::any_of(folders, [&](const std::filesystem::path& folder) {
      const std::string path = (folder / included).lexically_normal();
      return taken_.contains(path) || IsGiven(path);
    });
  }

  // Is there such a header in the folders that the compiler searches last: those of the system, and
  // those of the other labs?
  bool ResolvesElsewhere(const std::string& included) const {
    if (IsSystemHeader(included)) return true;
    return std::ranges::any_of(editable_, [&](const EditableFile& file) {
      const std::string path = absl::StrCat(ParentOf(file.path), "/", included);
      return taken_.contains(path) || IsGiven(path);
    });
  }

  // The path in the tree for an #include of `source` that names a header by its old name or place.
  std::string PathInTree(const std::string& source, const std::string& included) const {
    const std::string name = Folded(LastPart(included));
    const std::string folder = Folded(LastPart(ParentOf(included)));
    const bool has_folder = !folder.empty() && folder[0] != '.';
    for (const auto& [header, candidate] : taken_) {
      const bool is_beside = ParentOf(header) == ParentOf(source);
      const bool has_name = name == LastPart(header) || name == Folded(LastPart(candidate->path));
      const bool has_place =
          has_folder ? folder == ParentOf(header) || folder == Folded(LastPart(candidate->folder()))
                     : is_beside;
      if (!has_name || !has_place) continue;
      // Beside an own Math.h, "math.h" is the system's header on Linux, but the own one on a Mac.
      // A student who uses both spellings means two headers.
      const std::string own_name = LastPart(candidate->path);
      const bool uses_both = LastPart(included) != own_name && included_names_.contains(own_name);
      if (!uses_both || !ResolvesElsewhere(included)) return header;
    }
    return included;
  }

  void MendIncludes(const std::string& source, std::string* text) {
    *text = WithIncludes(*text, [&](const std::string& included) {
      if (Resolves(source, included)) return included;
      return NoteInclude(source, included, PathInTree(source, included));
    });
  }

  // Returns `path`. A file may be read several times, but each of its repairs gets one note.
  std::string NoteInclude(const std::string& source, const std::string& included,
                          const std::string& path) {
    if (path != included && repaired_.emplace(source, included).second) {
      Add(Severity::kNote, "include",
          absl::StrCat(source, " includes ", Quoted(included), ", which was read as ", path, "."));
    }
    return path;
  }

  // Only the note above the chosen files counts, because a tree may contain older archives.
  void ReadSubmitNote() {
    for (const auto& [wanted, candidate] : taken_) {
      const std::string& path = candidate->path;
      if (!path.ends_with(wanted)) continue;
      const auto note = all_files_.find(path.substr(0, path.size() - wanted.size()) + kSubmitNote);
      if (note == all_files_.end()) continue;
      reported_.insert(note->first);
      selection_.note = ParseSubmitNote(note->second.back()->content.value_or(""));
      return;
    }
  }

  void ReportPlaces() {
    std::set<std::string> archives;
    std::string flat;
    for (const auto& [wanted, candidate] : taken_) {
      if (!candidate->entry->archive.empty()) archives.insert(ShowPath(candidate->entry->archive));
      if (IsInSubfolder(wanted) || reached_.contains(wanted)) continue;
      if (flat.empty() && !IsInItsLab(candidate->path, wanted)) flat = ShowPath(candidate->path);
    }
    // An archive is worth a note only if the files could have come from elsewhere.
    const auto is_elsewhere = [&](const auto& file) {
      return !reported_.contains(file.first) &&
             !archives.contains(ShowPath(file.second.back()->archive));
    };
    if (archives.size() == 1 && std::ranges::none_of(all_files_, is_elsewhere)) archives.clear();
    for (const std::string& archive : archives) {
      Add(Severity::kNote, "archive", absl::StrCat("The files were taken from ", archive, "."));
    }
    if (flat.empty()) return;
    Add(Severity::kNote, "flat",
        absl::StrCat("The files are not in the expected folders, for example ", flat,
                     "; they were accepted anyway."));
  }

  void ReportTheRest() {
    skeletons_.Report(Severity::kNote, "skeleton-copy", "was left out: it is the skeleton",
                      "were left out, because they are the skeleton", &selection_.findings);
    Examples left;
    for (const auto& [path, same] : all_files_) {
      if (!reported_.contains(path)) left.Add(ShowPath(path));
    }
    left.Report(Severity::kNote, "left-out", "was left out: it is not part of a solution",
                "were left out, because they are not part of a solution", &selection_.findings);
    std::vector<std::string> folders;
    for (const std::string& folder : entries_.build_folders) folders.push_back(ShowPath(folder));
    if (folders.empty()) return;
    Add(Severity::kNote, "build-folder",
        absl::StrCat("The folders of builds, tools and published solutions were not read: ",
                     SomeOf(folders, 3), "."));
  }

  const Entries& entries_;
  const std::vector<EditableFile>& editable_;
  const std::set<std::string>* const ours_;
  Selection selection_;
  const PlainFiles all_files_;
  const PlainFiles files_;  // those that may be the student's
  Candidates candidates_;
  const LabsInPlace in_place_;
  std::map<std::string, const Candidate*> taken_;  // by the path in the tree
  std::set<std::string> included_names_;           // the file names that taken files include
  std::set<std::string> reported_;  // the files that are taken, or have a finding of their own
  std::set<std::string> listed_;    // the files that are a version of a listed one
  std::set<std::string> reached_;   // the paths in the tree of the added files of labs as written
  std::deque<Candidate> reached_files_;
  std::map<std::string, std::string> spellings_;  // the paths of all files, by their Folded() forms
  std::set<std::pair<std::string, std::string>> repaired_;  // a file, and the name in its #include
  Examples skeletons_;
};

}  // namespace

bool MayBeEditable(std::string_view path, const std::vector<EditableFile>& editable) {
  const std::optional<std::string> normal = NormalPath(std::string(path));
  return normal.has_value() && !IsJunk(*normal) && ResemblesAny(*normal, PathsOf(editable));
}

bool IsLacking(const EditableFile& file, const std::set<std::string>& taken,
               const std::vector<EditableFile>& editable) {
  if (!file.required || taken.contains(file.path)) return false;
  return IsHeader(file.path) || std::ranges::none_of(taken, [&](const std::string& path) {
           const auto listed = std::ranges::find(editable, path, &EditableFile::path);
           return IsSource(path) && path.starts_with(ParentOf(file.path) + "/") &&
                  (listed == editable.end() || !listed->required);
         });
}

Selection Select(const Entries& entries, const std::vector<EditableFile>& editable,
                 const std::set<std::string>& documents) {
  return Selector(entries, editable, /*ours=*/nullptr).Select(documents);
}

Selection SelectAsWritten(const Entries& entries, const std::vector<EditableFile>& editable,
                          const std::set<std::string>& ours,
                          const std::set<std::string>& documents) {
  return Selector(entries, editable, &ours).Select(documents);
}

}  // namespace grading
