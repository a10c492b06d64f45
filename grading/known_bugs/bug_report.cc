// Part of Raftlab, under the MIT License (see LICENSE).

#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "grading/known_bugs/kill_matrix_report.h"
#include "runner/system/plain_text.h"
#include "tests/harness/design_choice.h"

namespace grading {
namespace {

// The report's own command would replay the reference solution, so it is replaced.
std::string FailureOfBug(const Mutant& mutant, const Kill& kill, const BugPaths& paths) {
  const std::string& report = kill.test->report.empty() ? kill.test->message : kill.test->report;
  const std::string draw =
      mutant.draw > 0 ? absl::StrCat(tests::kDrawVariable, "=", mutant.draw, " ") : "";
  const std::string replay =
      absl::StrCat(draw, paths.tests, " --server ", paths.library, " --replay ");
  return absl::StrReplaceAll(PlainText(report), {{"./lab replay ", replay}});
}

}  // namespace

std::string BugReport(const ZooEntry& entry, const std::string& changed_lines,
                      const BugPaths& paths) {
  const Mutant& bug = entry.mutant;
  const auto kill = ShownKill(bug, entry.result);
  if (bug.control) return kill.has_value() ? "\n" + FailureOfBug(bug, *kill, paths) + "\n" : "";
  std::string text = absl::StrCat(
      "\nThe bug: ", PlainText(bug.title), "\nIt violates: ", PlainText(bug.rule),
      bug.source.empty() ? "" : "\nIts source: " + PlainText(bug.source),
      bug.builds_on.empty() ? "" : "\nIt builds on: " + PlainText(bug.builds_on), "\n\n",
      PlainText(changed_lines), "\nThe changed source is in ",
      std::filesystem::path(paths.library).replace_filename(bug.folder).string(), "/\n");
  if (!kill.has_value()) return text;
  absl::StrAppend(&text, "\n", FailureOfBug(bug, *kill, paths), "\n");
  std::vector<std::string> others;
  for (const MutantTest& test : entry.result.tests) {
    if (test.killed() && test.test != kill->test->test) others.push_back(test.test);
  }
  if (!others.empty()) absl::StrAppend(&text, "Also killed by: ", absl::StrJoin(others, " "), "\n");
  return text;
}

}  // namespace grading
