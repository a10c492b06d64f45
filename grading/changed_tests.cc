// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/changed_tests.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/judge_version.h"
#include "runner/sdk.h"

namespace grading {
namespace {

// Computes each version once, because that reads the whole program.
class PresentJudges {
 public:
  PresentJudges(const Site& site, const Catalog& catalog) : site_(site), catalog_(catalog) {}

  // False if the judge is not built. That happens only in a lab without tests of the course.
  bool DiffersFrom(const StoredResult& result, const std::string& program) {
    const bool has_reference_below = result.raft == "reference";
    const auto [entry, is_new] = versions_.try_emplace({result.stage(), has_reference_below});
    if (is_new) {
      const Lab& lab = LabOf(catalog_.labs, program);
      const Sdk sdk = SdkOf(catalog_.labs, lab, has_reference_below, site_.root);
      entry->second = JudgeVersion(site_, program, sdk, result.stage()).value_or("");
    }
    return !entry->second.empty() && entry->second != result.judge;
  }

 private:
  const Site& site_;
  const Catalog& catalog_;
  std::map<std::pair<std::string, bool>, std::string> versions_;
};

}  // namespace

Remarks RemarkOnChangedTests(const Site& site, const Catalog& catalog, const Store& store,
                             const StaffCommands& commands) {
  if (catalog.course.folder.empty()) return {};
  PresentJudges judges(site, catalog);
  std::set<std::string> changed;
  for (const StoredResult* result : CurrentResults(store.results)) {
    const auto test = std::ranges::find(catalog.tests, result->stage(), &Test::stage);
    if (test == catalog.tests.end() || result->files.empty()) continue;
    if (judges.DiffersFrom(*result, test->program)) changed.insert(result->stage());
  }
  if (changed.empty()) return {};
  return {Remark(
      absl::StrCat("The tests have changed since the grading of ", absl::StrJoin(changed, ", "),
                   ", so these points come from the old tests. To use the new tests, run `",
                   commands.Regrade({changed.begin(), changed.end()}), "`."),
      {changed.begin(), changed.end()})};
}

}  // namespace grading
