// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/changed_tests.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/judge_version.h"
#include "runner/solution/source_set.h"

namespace grading {

Remarks RemarkOnChangedTests(const Site& site, const Catalog& catalog, const Store& store,
                             const StaffCommands& commands) {
  if (catalog.course.folder.empty()) return {};
  // By stage and Raft, because each one reads the whole program. A lab without tests of the course may have no judge.
  std::map<std::pair<std::string, bool>, std::string> judges;
  std::set<std::string> changed;
  for (const StoredResult* result : CurrentResults(store.results)) {
    const auto test = std::ranges::find(catalog.tests, result->stage(), &Test::stage);
    if (test == catalog.tests.end() || result->files.empty()) continue;
    // A course that chooses another Raft has changed its tests.
    const std::string& raft = catalog.course.raft.empty() ? result->raft : catalog.course.raft;
    const bool has_reference_below = raft == "reference";
    const auto [judge, is_new] = judges.try_emplace({result->stage(), has_reference_below});
    if (is_new) {
      const SourceSet source_set = SourceSetOf(catalog.labs, LabOf(catalog.labs, test->program),
                                               has_reference_below, site.root);
      judge->second = JudgeVersion(site, test->program, source_set, result->stage()).value_or("");
    }
    if (!judge->second.empty() && judge->second != result->judge) changed.insert(result->stage());
  }
  if (changed.empty()) return {};
  return {Remark(
      absl::StrCat("The tests have changed since the grading of ", absl::StrJoin(changed, ", "),
                   ", so these points come from the old tests. To use the new tests, run `",
                   commands.Regrade({changed.begin(), changed.end()}), "`."),
      {changed.begin(), changed.end()})};
}

}  // namespace grading
