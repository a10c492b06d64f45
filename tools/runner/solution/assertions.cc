// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/assertions.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr char kCountsWithout[] = "So the solution counts without its assertions, as with NDEBUG.";

bool IsInAssertion(const std::string& place, const std::vector<Assertion>& assertions) {
  for (const auto& [path, lines] : assertions) {
    for (auto line = lines.first; line <= lines.last; ++line) {
      if (place == absl::StrCat(path, ":", line)) return true;
    }
  }
  return false;
}

// The lines that may have caused the failure, in the order of the report.
std::vector<std::string> SuspectedPlaces(const Run& run) {
  std::vector<std::string> places;
  for (const sim::Warning& warning : run.warning_records) {
    if (warning.may_explain_failure() || warning.kind == sim::Warning::Kind::kMisuse)
      places.push_back(warning.place);
  }
  places.insert(places.end(), run.places.begin(), run.places.end());
  return places;
}

// For an assertion that does its harm unseen, for example by a side effect.
std::string PlacesText(const std::vector<Assertion>& assertions) {
  constexpr size_t kMostPlaces = 5;
  std::vector<std::string> places;
  for (const auto& [path, lines] : assertions) {
    if (places.size() < kMostPlaces) places.push_back(absl::StrCat(path, ":", lines.first));
  }
  const size_t more = assertions.size() - places.size();
  return absl::StrCat(absl::StrJoin(places, ", "),
                      more == 0 ? "" : absl::StrCat(" and ", more, " more"));
}

}  // namespace

bool HasAssertions(const Texts& texts) {
  return std::ranges::any_of(texts,
                             [](const auto& it) { return !AssertionsIn(it.second).empty(); });
}

std::vector<Assertion> FindAssertions(const Texts& texts, const std::set<std::string>& paths) {
  std::vector<Assertion> assertions;
  for (const std::string& path : paths) {
    for (const LineRange& lines : AssertionsIn(texts.at(path))) assertions.push_back({path, lines});
  }
  return assertions;
}

bool MayHaveTwoLayouts(const std::string& headers) {
  constexpr char kDefine[] = "#define";
  std::vector<std::string> names = {"NDEBUG"};
  std::string outside;  // of the blocks that depend on NDEBUG
  int depth = 0;
  for (const std::string& token : TokensOf(headers)) {
    const bool opens_block = token.starts_with("#if") && absl::StrContains(token, "NDEBUG");
    if (depth == 0 && !opens_block) {
      absl::StrAppend(&outside, token, " ");
    } else if (token.starts_with("#if")) {
      ++depth;
    } else if (token.starts_with("#endif")) {
      --depth;
    } else if (token.starts_with(kDefine) && absl::StrContains(token, '(')) {
      names.push_back(token.substr(0, token.find('(')).substr(sizeof(kDefine) - 1));
      // A token has no spaces, so `#define SIZE sizeof(int)` looks like a macro with parameters.
      if (!absl::StrContains(headers, names.back() + "(")) return true;
    } else if (!token.starts_with("#el") && !token.starts_with("#include<")) {
      return true;
    }
  }
  return std::ranges::any_of(names,
                             [&](const auto& name) { return absl::StrContains(outside, name); });
}

std::optional<std::string> PlaceOfFirstError(const std::string& output,
                                             const std::set<std::string>& files) {
  // Such a line is "PATH:LINE:COLUMN: error: ...". The path may be absolute, or may have a "..".
  for (const absl::string_view line : absl::StrSplit(output, '\n')) {
    const size_t end = std::min(line.find(": error: "), line.find(": fatal error: "));
    if (end == line.npos) continue;
    const std::string place(line.substr(0, line.rfind(':', end - 1)));
    const size_t colon = place.rfind(':');
    if (colon == place.npos) continue;
    const std::string path = std::filesystem::path(place.substr(0, colon)).lexically_normal();
    for (const std::string& file : files) {
      if (absl::EndsWith("/" + path, "/" + file)) return PlainText(file + place.substr(colon));
    }
  }
  return std::nullopt;
}

std::string BuildWarning(const std::string& error, const std::string& place,
                         const std::vector<Assertion>& assertions) {
  const std::string where = IsInAssertion(place, assertions)
                                ? ""
                                : absl::StrCat(" Look at ", PlacesText(assertions), ".");
  return absl::StrCat("With assertions, ", error, ".", where, " ", kCountsWithout);
}

std::string StaleWarning(const std::set<std::string>& places) {
  return absl::StrCat("With assertions, the code at ", absl::StrJoin(places, ", "),
                      " does not compile. So each source with this code counts without its "
                      "assertions, as with NDEBUG.");
}

Finding RunWarning(const std::vector<const Run*>& failures,
                   const std::vector<Assertion>& assertions) {
  Finding warning = {.severity = Finding::Severity::kWarning};
  for (const Run* run : failures) {
    for (const std::string& place : SuspectedPlaces(*run)) {
      if (!IsInAssertion(place, assertions)) continue;
      warning.AppendTestName(run->test);
      absl::StrAppend(&warning.text, " fails at the assertion in ", place, ". ", kCountsWithout);
      return warning;
    }
  }
  warning.text = absl::StrCat("The solution earns fewer points with its assertions. Look at ",
                              PlacesText(assertions), ". ", kCountsWithout);
  return warning;
}

std::vector<const Run*> FirstFailures(const std::vector<TestResult>& tests) {
  std::vector<const Run*> failures;
  for (const TestResult& test : tests) {
    if (const Run* const run = test.FirstFailure()) failures.push_back(run);
  }
  return failures;
}

}  // namespace grading
