// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/story_warnings.h"

#include <algorithm>
#include <cstdlib>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/defined_functions.h"
#include "runner/solution/tokens.h"

namespace grading {
namespace {

bool HasWholeWord(const std::string& text, const std::string& word) {
  for (size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const bool continues_word = at > 0 && IsWordLetter(text[at - 1]);
    if (!continues_word && !IsWordLetter(text[at + word.size()])) return true;
  }
  return false;
}

bool IsInStory(const DefinedFunction& function, const std::string& path, const std::string& story) {
  for (int line = function.first_line; line <= function.last_line; ++line) {
    if (HasWholeWord(story, absl::StrCat(path, ":", line))) return true;
  }
  return HasWholeWord(story, function.name.substr(function.name.rfind(':') + 1));
}

}  // namespace

std::string WarningRowsFor(const std::string& story, const std::vector<std::string>& warnings,
                           const Texts& files) {
  constexpr size_t kMostWarnings = 3;
  std::vector<std::string> rows;
  std::vector<std::string> about_unused;  // rarely the cause, so they come last
  for (const std::string& warning : warnings) {
    for (const auto& [path, text] : files) {
      if (!warning.starts_with(path + ":")) continue;
      char* message = nullptr;
      const int line = static_cast<int>(std::strtol(&warning[path.size() + 1], &message, 10));
      for (const DefinedFunction& function : SplitIntoFunctions(text).functions) {
        if (!function.HasLine(line) || !IsInStory(function, path, story)) continue;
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

}  // namespace grading
