// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/names.h"

#include <algorithm>
#include <fnmatch.h>
#include <functional>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "runner/own_tests.h"
#include "runner/system/status_macros.h"
#include "tests/harness/nearest.h"

namespace runner {
namespace {

std::string Lower(std::string_view text) {
  return absl::AsciiStrToLower(absl::string_view(text.data(), text.size()));
}

bool SameWord(std::string_view a, std::string_view b) { return Lower(a) == Lower(b); }

std::string SuiteOf(const Test& test) { return test.name.substr(0, test.name.find('.')); }

std::string LastPartOf(const Test& test) {
  const size_t dot = test.name.find('.');
  return dot == std::string::npos ? test.name : test.name.substr(dot + 1);
}

// Stage "2A" belongs to lab "2".
std::string LabOf(const Test& test) { return test.stage.substr(0, test.stage.size() - 1); }

// A student's suite "Mine2A" runs with the stage 2A.
bool IsOwnTestAbout(std::string_view stage, const Test& test) {
  return test.stage == kOwnStage && stage.size() == 2 &&
         Lower(SuiteOf(test)).ends_with(Lower(stage));
}

std::vector<Test> Filter(const std::vector<Test>& tests,
                         const std::function<bool(const Test&)>& wanted) {
  std::vector<Test> found;
  std::ranges::copy_if(tests, std::back_inserter(found), wanted);
  return found;
}

// Returns the name that is nearest to a misspelled word, in a form that SelectTests accepts.
std::string NearestTestName(const std::vector<Test>& tests, std::string_view word) {
  std::vector<std::string> full;
  std::vector<std::string> last;
  for (const Test& test : tests) {
    full.push_back(test.name);
    last.push_back(LastPartOf(test));
  }
  for (const Test& test : tests) {
    if (std::ranges::find(full, test.stage) == full.end()) full.push_back(test.stage);
  }
  if (word.find('.') != std::string_view::npos || word.size() < 4) return Nearest(word, full);
  const std::string near_last = Nearest(word, last);
  if (near_last.empty()) return Nearest(word, full);
  return std::ranges::find(tests, near_last, LastPartOf)->name;
}

}  // namespace

int EditDistance(std::string_view a, std::string_view b) { return tests::EditDistance(a, b); }

std::string Nearest(std::string_view word, const std::vector<std::string>& candidates) {
  return tests::NearestWord(word, candidates);
}

std::string NearestHint(std::string_view word, const std::vector<std::string>& candidates) {
  const std::string nearest = Nearest(word, candidates);
  return nearest.empty() ? "." : absl::StrCat("; the nearest is ", nearest, ".");
}

bool MatchesGlob(const std::string& pattern, const std::string& text) {
  return fnmatch(pattern.c_str(), text.c_str(), FNM_CASEFOLD) == 0;
}

absl::StatusOr<std::vector<Test>> SelectTests(const std::vector<Test>& tests,
                                              std::string_view word) {
  if (word.empty() || SameWord(word, "all")) return tests;
  const std::function<bool(const Test&)> readings[] = {
      [&](const Test& t) { return SameWord(word, LabOf(t)) || SameWord(word, "lab" + LabOf(t)); },
      [&](const Test& t) { return SameWord(word, t.stage) || IsOwnTestAbout(word, t); },
      [&](const Test& t) { return SameWord(word, SuiteOf(t)); },
      [&](const Test& t) { return SameWord(word, t.name) || SameWord(word, LastPartOf(t)); },
      [&](const Test& t) { return MatchesGlob(std::string(word), t.name); },
      [&](const Test& t) { return Lower(t.name).find(Lower(word)) != std::string::npos; },
  };
  for (const auto& reading : readings) {
    std::vector<Test> found = Filter(tests, reading);
    if (!found.empty()) return found;
  }
  const std::string nearest = NearestTestName(tests, word);
  return absl::InvalidArgumentError(
      absl::StrCat("no test or stage is called ", std::string(word),
                   nearest.empty() ? "." : absl::StrCat("; the nearest is ", nearest, "."),
                   " `./lab list` shows all."));
}

absl::StatusOr<Test> FindTest(const std::vector<Test>& tests, std::string_view word) {
  ASSIGN_OR_RETURN(std::vector<Test> found, SelectTests(tests, word));
  if (found.size() == 1) return found.front();
  return absl::InvalidArgumentError(absl::StrCat(std::string(word), " names ", found.size(),
                                                 " tests, from ", found.front().name, " to ",
                                                 found.back().name, "; name one of them."));
}

}  // namespace runner
