// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/shared_units.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"

namespace grading {
namespace {

// Also finds macros such as ABSL_ASSERT. A false alarm only costs a compilation.
bool MentionsAssertions(const std::string& text) {
  const std::string lower =
      absl::StrReplaceAll(absl::AsciiStrToLower(text), {{"static_assert", ""}});
  return absl::StrContains(lower, "assert") || absl::StrContains(lower, "ndebug");
}

// The standard library, whose headers have no extension, does not use `assert`. Boost.Describe only
// declares types and templates.
bool LibraryMayAssert(const std::string& header) {
  return absl::StrContains(header, '.') && !header.starts_with("boost/describe");
}

// NDEBUG is defined after the precompiled header, so it affects only the files that this header has not read.
bool DependsOnAssertions(const std::set<std::string>& files, const Texts& given,
                         const Outlines& outlines) {
  std::set<std::string> precompiled = HeadersOf(kPrecompiled, outlines);
  precompiled.insert(kPrecompiled);
  std::set<std::string> already_read;
  for (const std::string& path : precompiled) {
    already_read.insert(outlines.at(path).includes.begin(), outlines.at(path).includes.end());
  }
  for (const std::string& path : files) {
    if (precompiled.contains(path)) continue;
    if (MentionsAssertions(given.at(path))) return true;
    for (const std::string& name : outlines.at(path).includes) {
      const bool is_new_library = !given.contains(name) && !already_read.contains(name);
      if (is_new_library && LibraryMayAssert(name)) return true;
    }
  }
  return false;
}

}  // namespace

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
    units[{source}] = {.files = WithGivenHeaders({{source, given.at(source)}}, given),
                       .ignores_assertions = !DependsOnAssertions(files, given, outlines)};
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
