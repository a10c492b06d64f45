// Part of Raftlab, under the MIT License (see LICENSE).
//
// Regular expressions in the ECMAScript syntax. <regex> is slow to compile, so only patterns.cc includes it.
// Its matcher is recursive: limit the length of the text before you call these functions.

#ifndef RAFTLAB_GRADING_TABLES_PATTERNS_H_
#define RAFTLAB_GRADING_TABLES_PATTERNS_H_

#include <string>
#include <vector>

namespace grading {

// The whole match and then each group, with "" for a group that took no part. Empty without a match.
using MatchGroups = std::vector<std::string>;

MatchGroups MatchWhole(const char* pattern, const std::string& text);
MatchGroups FindMatch(const char* pattern, std::string text);
// Replaces the first match with a space.
MatchGroups CutMatch(const char* pattern, std::string* text);
// In `replacement`, $1 stands for the first group.
std::string ReplaceMatches(const char* pattern, const std::string& text, const char* replacement);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_PATTERNS_H_
