// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/patterns.h"

#include <map>
#include <regex>

namespace grading {
namespace {

const std::regex& CompiledPattern(const char* pattern) {
  thread_local std::map<std::string, std::regex> compiled;
  return compiled.try_emplace(pattern, pattern).first->second;
}

}  // namespace

MatchGroups MatchWhole(const char* pattern, const std::string& text) {
  std::smatch match;
  if (!std::regex_match(text, match, CompiledPattern(pattern))) return {};
  return {match.begin(), match.end()};
}

MatchGroups FindMatch(const char* pattern, std::string text) { return CutMatch(pattern, &text); }

MatchGroups CutMatch(const char* pattern, std::string* text) {
  std::smatch match;
  if (!std::regex_search(*text, match, CompiledPattern(pattern))) return {};
  MatchGroups groups(match.begin(), match.end());
  text->replace(match.position(), match.length(), " ");
  return groups;
}

std::string ReplaceMatches(const char* pattern, const std::string& text, const char* replacement) {
  return std::regex_replace(text, CompiledPattern(pattern), replacement);
}

}  // namespace grading
