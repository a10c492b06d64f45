// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/candidates.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "grading/submissions/source_text.h"
#include "grading/tables/text.h"
#include "runner/labs.h"

namespace grading {
namespace {

void AddCandidates(Candidate candidate, const std::vector<EditableFile>& editable,
                   Candidates* found) {
  const std::string path = candidate.path;
  const std::vector<std::string> paths = PathsOf(editable);
  for (const EditableFile& file : editable) {
    const std::optional<Likeness> likeness = LikenessOf(path, file.path, paths);
    if (!likeness) continue;
    // Several labs have a clerk.h and a messages.h.
    const bool is_in_place = likeness == Likeness::kSame && IsInItsLab(path, file.path);
    if (!is_in_place && IsOfOtherNamespace(candidate.text.value_or(""), ParentOf(file.path))) {
      continue;
    }
    candidate.likeness = *likeness;
    candidate.is_skeleton = IsPartOf(candidate.text.value_or(""), file.skeleton);
    (*found)[file.path].push_back(candidate);
  }
}

// A student's tree may contain the archives that ./lab submit has made of earlier versions.
void DropPackedCopies(Candidates* found) {
  const auto is_packed = [](const Candidate& it) {
    return LastPart(it.entry->archive).starts_with("handin-");
  };
  std::set<std::string> labs;  // with work in the tree
  for (const auto& [wanted, candidates] : *found) {
    for (const Candidate& it : candidates) {
      if (is_packed(it) || it.is_skeleton || !IsInItsLab(it.path, wanted)) continue;
      labs.insert(ParentOf(wanted));
    }
  }
  for (auto& [wanted, candidates] : *found) {
    if (labs.contains(ParentOf(wanted))) std::erase_if(candidates, is_packed);
  }
}

// Are these two parts of a solution, as raft.cc and raft_log.cc are, and not versions of one file?
bool AreParts(const Candidate& one, const Candidate& other) {
  const std::set<std::string>& first = one.outline.definitions;
  const std::set<std::string>& second = other.outline.definitions;
  return one.folder() == other.folder() && !first.empty() && !second.empty() &&
         !HaveCommonWord(first, second);
}

bool HasOwnPurpose(const Candidate& it, const EditableFile& file, const std::vector<Candidate>& all,
                   bool has_header) {
  if (it.likeness == Likeness::kSame || it.likeness == Likeness::kBackup) return false;
  const bool is_loose = it.likeness == Likeness::kLoose;
  Likeness nearest = it.likeness;  // in its folder
  for (const Candidate& other : all) {
    if (other.folder() == it.folder()) nearest = std::min(nearest, other.likeness);
  }
  const auto is_beside = [&](const Candidate& other) {
    if (&other == &it || other.folder() != it.folder() || other.likeness != nearest) return false;
    if (IsHeader(file.path)) return other.likeness < it.likeness && it.is_included;
    return AreParts(it, other) ||
           (is_loose && it.outline.definitions.empty() && !other.outline.definitions.empty());
  };
  if (std::ranges::any_of(all, is_beside)) return true;
  if (IsHeader(file.path)) return is_loose && !file.required && it.is_included;
  return is_loose && !file.required && !has_header;
}

}  // namespace

Candidate ReadCandidate(const std::string& path, const std::vector<const Entry*>& same) {
  Candidate candidate = {.path = path, .entry = same.back(), .copies = same.size()};
  if (const std::optional<std::string>& content = candidate.entry->content) {
    candidate.text = FromWideText(*content).value_or(*content);
    candidate.code = CodeOf(*candidate.text);
    candidate.outline = OutlineOf(*candidate.text);
  }
  return candidate;
}

Candidates FindCandidates(const PlainFiles& files, const std::vector<EditableFile>& editable) {
  std::set<std::string> included;
  for (const auto& [path, same] : files) {
    for (const std::string& it : OutlineOf(same.back()->content.value_or("")).includes) {
      included.insert(LastPart(it));
    }
  }
  const std::vector<std::string> paths = PathsOf(editable);
  Candidates found;
  for (const auto& [path, same] : files) {
    if (!ResemblesAny(path, paths)) continue;
    Candidate candidate = ReadCandidate(path, same);
    candidate.is_included = included.contains(LastPart(path));
    AddCandidates(std::move(candidate), editable, &found);
  }
  DropPackedCopies(&found);
  return found;
}

std::vector<Candidate> WithoutAddedFiles(const std::vector<Candidate>& all,
                                         const EditableFile& file, bool has_header) {
  std::vector<Candidate> kept;
  for (const Candidate& it : all) {
    if (!HasOwnPurpose(it, file, all, has_header)) kept.push_back(it);
  }
  return kept;
}

std::string HomeOf(const std::string& lab, const Candidates& found) {
  std::map<std::string, std::set<std::string>> work, all;  // editable files by folder
  for (const auto& [wanted, candidates] : found) {
    if (ParentOf(wanted) != lab) continue;
    for (const Candidate& candidate : candidates) {
      all[candidate.folder()].insert(wanted);
      if (!candidate.is_skeleton) work[candidate.folder()].insert(wanted);
    }
  }
  const auto best = std::ranges::max_element(all, {}, [&](const auto& folder) {
    const std::string& path = folder.first;
    const bool is_old =
        absl::StrContains(Folded(path), "backup") || std::ranges::count(WordsIn(path), "old") > 0;
    return std::tuple(work[path].size(), folder.second.size(), !is_old, LastPart(path) == lab,
                      -std::ranges::count(path, '/'));
  });
  return best == all.end() ? "" : best->first;
}

std::vector<std::string> PathsOf(const std::vector<EditableFile>& editable) {
  std::vector<std::string> paths;
  paths.reserve(editable.size());
  for (const EditableFile& file : editable) paths.push_back(file.path);
  return paths;
}

bool IsInItsLab(const std::string& path, const std::string& wanted) {
  return LastPart(ParentOf(path)) == ParentOf(wanted);
}

}  // namespace grading
