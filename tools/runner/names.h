// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the names that a user meant: edit distance, patterns, and the selection of tests by name.
// Everything ignores case.

#ifndef RAFTLAB_RUNNER_NAMES_H_
#define RAFTLAB_RUNNER_NAMES_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/results/results.h"

namespace runner {

// The number of insertions, deletions, replacements and swaps that turn `a` into `b`.
int EditDistance(std::string_view a, std::string_view b);

// The candidate nearest to `word`, or the first of several. Empty if none is near enough.
std::string Nearest(std::string_view word, const std::vector<std::string>& candidates);

// The end of a sentence about a wrong name: "; the nearest is X." if there is one, else ".".
std::string NearestHint(std::string_view word, const std::vector<std::string>& candidates);

// Matches all of `text` as a shell does: * is any text and ? is any character.
bool MatchesGlob(const std::string& pattern, const std::string& text);

// Returns the tests that `word` names, in list order: all (""), a lab ("2", "lab2"), a stage
// ("2A"), a suite ("Raft2A"), a test ("Raft2B.Backup" or "Backup"), a pattern ("*Churn"), or a part
// of a name ("churn"). The first of these readings that finds a test counts. If none does,
// the InvalidArgument names the nearest test.
absl::StatusOr<std::vector<Test>> SelectTests(const std::vector<Test>& tests,
                                              std::string_view word);

// Returns the only test with this name, or InvalidArgument.
absl::StatusOr<Test> FindTest(const std::vector<Test>& tests, std::string_view word);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_NAMES_H_
