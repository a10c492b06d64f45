// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/shared_units.h"

#include <algorithm>
#include <set>
#include <string>

namespace grading {

std::map<Unit, SharedUnit> FindSharedUnits(const PlanInput& input, const Texts& given) {
  Outlines outlines;
  for (const auto& [path, text] : input.texts) {
    // The top folder comes first in the search path, so a file outside the labs may shadow any system header.
    if (!IsStudents(input.sdk, path)) return {};
    outlines[path] = {};
  }
  for (const auto& [path, text] : input.stand_ins) outlines[path] = {};
  for (const std::string& path : input.sdk.unseen) outlines[path] = {};
  for (const auto& [path, text] : given) {
    Outline& outline = outlines[path] = OutlineOf(text);
    outline.includes.insert(outline.includes.end(), outline.probes.begin(), outline.probes.end());
  }

  const auto may_vary = [&](const std::string& path) {
    return !given.contains(path) || outlines.at(path).has_computed_include;
  };
  std::map<Unit, SharedUnit> units;
  for (const std::string& source : input.sdk.sources) {
    if (!given.contains(source)) continue;
    std::set<std::string> files = HeadersOf(source, outlines);
    files.insert(source);
    if (std::ranges::any_of(files, may_vary)) continue;
    units[{source}] = {.files = WithGivenHeaders({{source, given.at(source)}}, given)};
  }
  return units;
}

Texts WithGivenHeaders(Texts files, const Texts& given) {
  for (const auto& [path, text] : given) {
    if (IsHeader(path)) files.emplace(path, text);
  }
  return files;
}

}  // namespace grading
