// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/shared_units.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace grading {
namespace {

// The top folder comes first in the search path, so a file outside the labs may shadow any system header.
bool MayShadowHeaders(const PlanInput& input) {
  return std::ranges::any_of(
      input.texts, [&](const auto& file) { return !IsStudents(input.source_set, file.first); });
}

// The absence of another lab's file would not be an error there.
bool LooksForFiles(const std::string& text) {
  const Outline outline = OutlineOf(text);
  return !outline.probes.empty() || outline.has_computed_include;
}

}  // namespace

std::map<Unit, SharedUnit> FindSharedUnits(const PlanInput& input, const Texts& given) {
  if (MayShadowHeaders(input)) return {};
  Outlines outlines;
  for (const auto& [path, text] : input.texts) outlines[path] = {};
  for (const auto& [path, text] : input.stand_ins) outlines[path] = {};
  for (const std::string& path : input.source_set.unseen) outlines[path] = {};
  for (const auto& [path, text] : given) {
    Outline& outline = outlines[path] = OutlineOf(text);
    outline.includes.insert(outline.includes.end(), outline.probes.begin(), outline.probes.end());
  }

  const auto may_vary = [&](const std::string& path) {
    return !given.contains(path) || outlines.at(path).has_computed_include;
  };
  std::map<Unit, SharedUnit> units;
  for (const std::string& source : input.source_set.sources) {
    if (!given.contains(source)) continue;
    std::set<std::string> files = HeadersOf(source, outlines);
    files.insert(source);
    if (std::ranges::any_of(files, may_vary)) continue;
    units[{source}] = {.files = WithGivenHeaders({{source, given.at(source)}}, given)};
  }
  return units;
}

std::map<std::string, SharedUnit> FindLabsBelow(const PlanInput& input, const Texts& given) {
  if (MayShadowHeaders(input)) return {};
  std::map<std::string, SharedUnit> labs;
  for (size_t below = 1; below < input.source_set.folders.size(); ++below) {
    const std::string& lab = input.source_set.folders[below];
    Texts files;
    for (const Texts* texts : {&input.texts, &input.stand_ins, &given}) {
      for (const auto& file : *texts) {
        if (TopFolderOf(file.first) == lab) files.insert(file);
      }
    }
    const auto looks_for_files = [&](const auto& file) {
      return !given.contains(file.first) && LooksForFiles(file.second);
    };
    if (std::ranges::none_of(files, looks_for_files))
      labs[lab] = {.files = WithGivenHeaders(std::move(files), given), .lab = lab};
  }
  return labs;
}

Texts WithGivenHeaders(Texts files, const Texts& given) {
  for (const auto& [path, text] : given) {
    if (IsHeader(path)) files.emplace(path, text);
  }
  return files;
}

}  // namespace grading
