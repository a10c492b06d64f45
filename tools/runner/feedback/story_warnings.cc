// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/story_warnings.h"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/guide/defined_functions.h"

namespace runner {
namespace {

std::set<std::string> PlacesOf(const Run& run, const std::vector<sim::StoryEvent>& story) {
  std::set<std::string> places(run.places.begin(), run.places.end());
  for (const sim::Warning& warning : run.warning_records) {
    if (warning.kind == sim::Warning::Kind::kMisuse || warning.may_explain_failure())
      places.insert(warning.place);
  }
  for (const sim::StoryEvent& event : story) {
    for (const sim::StoryRow& row : event.rows) {
      places.insert(row.code.place);
      if (row.is_quoted) places.insert(row.caller.place);
    }
  }
  return places;
}

bool IsInStory(const DefinedFunction& function, const std::string& path, const Run& run,
               const std::vector<sim::StoryEvent>& story) {
  const std::set<std::string> places = PlacesOf(run, story);
  for (int line = function.first_line; line <= function.last_line; ++line) {
    if (places.contains(absl::StrCat(path, ":", line))) return true;
  }
  const std::string name = function.name.substr(function.name.rfind(':') + 1);
  return std::ranges::count(story, name, &sim::StoryEvent::handler) > 0;
}

}  // namespace

std::string WarningRowsFor(const Run& run, const std::vector<sim::StoryEvent>& story,
                           const std::vector<std::string>& warnings, const Texts& files) {
  constexpr size_t kMostWarnings = 3;
  std::vector<std::string> rows;
  std::vector<std::string> about_unused;  // rarely the cause, so they come last
  for (const std::string& warning : warnings) {
    for (const auto& [path, text] : files) {
      if (!warning.starts_with(path + ":")) continue;
      char* message = nullptr;
      const int line = static_cast<int>(std::strtol(&warning[path.size() + 1], &message, 10));
      for (const DefinedFunction& function : SplitIntoFunctions(text).functions) {
        if (!function.HasLine(line) || !IsInStory(function, path, run, story)) continue;
        (absl::StrContains(warning, "[-Wunused") ? about_unused : rows)
            .push_back(absl::StrCat(path, ":", line, ": warning", message, "\n"));
        break;
      }
    }
  }
  rows.insert(rows.end(), about_unused.begin(), about_unused.end());
  rows.resize(std::min(rows.size(), kMostWarnings));
  return absl::StrJoin(rows, "");
}

}  // namespace runner
