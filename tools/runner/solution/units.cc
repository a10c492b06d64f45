// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/units.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "runner/labs.h"

namespace runner {
namespace {

// The file that `#include "name"` means in `path`, if `outlines` has that file.
std::string Resolve(const std::string& name, const std::string& path, const Outlines& outlines) {
  std::string beside = std::filesystem::path(path).replace_filename(name).lexically_normal();
  if (outlines.contains(beside)) return beside;
  return outlines.contains(name) ? name : path.substr(0, path.find('/') + 1) + name;
}

// Adds the files of `outlines` that the file includes, directly or not.
void AddIncluded(const std::string& path, const Outlines& outlines, std::set<std::string>* found) {
  for (const std::string& name : outlines.at(path).includes) {
    const std::string header = Resolve(name, path, outlines);
    if (!outlines.contains(header) || !found->insert(header).second) continue;
    AddIncluded(header, outlines, found);
  }
}

bool AreStrangers(const Outline& one, const Outline& other) {
  return !HaveCommonWord(one.names, other.words) && !HaveCommonWord(other.names, one.words);
}

}  // namespace

std::vector<Unit> FindUnits(const std::vector<std::string>& sources, const Outlines& outlines) {
  std::map<std::set<std::string>, Unit> by_headers;
  for (const std::string& source : sources) {
    const Outline& outline = outlines.at(source);
    const std::set<std::string> headers = HeadersOf(source, outlines);
    const auto has_copies = [&](const std::string& it) { return outlines.at(it).has_copies; };
    const auto is_rival = [&](const std::string& it) {
      return it != source && HaveCommonWord(outline.definitions, outlines.at(it).definitions);
    };
    if (IsInSubfolder(source)) continue;  // it is linked only if it is needed
    if (outline.has_effects || std::ranges::any_of(headers, has_copies)) continue;
    if (std::ranges::any_of(sources, is_rival)) continue;
    Unit& unit = by_headers[headers];
    const auto fits = [&](const std::string& it) { return AreStrangers(outline, outlines.at(it)); };
    if (std::ranges::all_of(unit, fits)) unit.push_back(source);
  }
  std::vector<Unit> units;
  for (const auto& [headers, unit] : by_headers) {
    if (unit.size() > 1) units.push_back(unit);
  }
  return units;
}

std::set<std::string> HeadersOf(const std::string& source, const Outlines& outlines) {
  std::set<std::string> headers;
  AddIncluded(source, outlines, &headers);
  return headers;
}

Part PartOf(const Unit& unit, const Outlines& outlines,
            const std::vector<std::string>& precompiled) {
  if (unit.size() == 1) return {{unit[0], {}}};  // a given source has no outline
  Part part;
  std::vector<std::string> included;
  for (const std::string& source : unit) {
    std::vector<std::string> own;
    for (const std::string& name : outlines.at(source).includes) {
      if (std::ranges::count(precompiled, name) > 0) continue;
      const std::string header = Resolve(name, source, outlines);
      own.push_back(outlines.contains(header) ? header : name);
    }
    // The order counts, too, because a header may rely on one that came before it.
    const bool begins_alike = std::ranges::mismatch(included, own).in1 == included.end();
    part[source] = begins_alike ? std::vector<std::string>() : included;
    for (const std::string& name : own) {
      if (std::ranges::count(included, name) == 0) included.push_back(name);
    }
  }
  return part;
}

bool IsDivisible(const Unit& unit, const Outlines& outlines) {
  if (unit.size() == 1) return false;
  const auto has_guard = [&](const auto& path) { return outlines.at(path).has_guard; };
  const auto lends_code = [&](const auto& path) { return outlines.at(path).has_inline_members; };
  return std::ranges::all_of(HeadersOf(unit[0], outlines), has_guard) &&
         std::ranges::none_of(unit, lends_code);
}

std::string TextOfUnit(const Unit& unit) {
  return "#include \"" + absl::StrJoin(unit, "\"\n#include \"") + "\"\n";
}

}  // namespace runner
