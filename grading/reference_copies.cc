// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reference_copies.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/our_solutions.h"
#include "grading/reports/export.h"
#include "grading/tables/folders.h"
#include "runner/solution/tokens.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// tools/practice/repair.py writes this into the files that it hands out, which are our solution.
constexpr char kRepairMark[] = "// Raftlab repair exercise";

// The percentage of the stage's reference that is in the graded files.
absl::StatusOr<int> MatchOf(const Origin& origin, const OurSolutions& ours,
                            const std::string& out_dir) {
  const std::string folder = FolderOf(out_dir, origin) + "/files/";
  ASSIGN_OR_RETURN(const auto paths, ListFilesBelow(folder));
  std::string code;
  for (const std::string& path : paths) {
    ASSIGN_OR_RETURN(const std::string text, ReadTextFile(folder + path));
    if (absl::StrContains(text, kRepairMark)) return 0;
    code += BareCode(text);
  }
  return ours.PercentIn(origin.stage, code);
}

// A course may publish a solution once its assignment is over.
bool MayBePublished(const Origin& origin, const ClassGrades& grades) {
  for (const Assignment& own : grades.assignments) {
    if (std::ranges::count(own.stages, origin.stage) == 0) continue;
    const bool is_on_time = origin.handed_in != 0 && origin.handed_in <= own.due;
    return !is_on_time && std::ranges::count(own.stages, origin.assignment) == 0;
  }
  return false;
}

// Returns "100% of 2A, 87% of 2B", or "". `percent` is by stage.
std::string NotableMatches(const Grade& grade, std::map<std::string, int> percent,
                           const OurSolutions& ours, const ClassGrades& grades) {
  constexpr int kMost = 50, kNearlyAll = 90;
  const auto is_copied = [&](const std::string& stage) {
    return percent[stage] > (ours.IsShort(stage) ? kNearlyAll : kMost);
  };
  std::vector<std::string> matches;
  for (const Origin& origin : grade.origins) {
    if (ours.IsShort(origin.stage) || !is_copied(origin.stage)) continue;
    // Original work on a later stage may build on a solution that the course has published.
    if (MayBePublished(origin, grades) && !is_copied(origin.assignment)) continue;
    matches.push_back(absl::StrCat(percent[origin.stage], "% of ", origin.stage));
  }
  return absl::StrJoin(matches, ", ");
}

}  // namespace

absl::StatusOr<ReferenceCopies> FindReferenceCopies(const ClassGrades& grades, const Store& store,
                                                    const std::string& out_dir) {
  // The grading has marked the candidates, so a class without any costs nothing here.
  std::set<std::tuple<std::string, std::string>> candidates;  // stage and digest
  std::vector<Stage> stages;
  for (const StoredResult& result : store.results) {
    if (std::ranges::none_of(result.receipts, &Receipt::has_our_solution)) continue;
    candidates.emplace(result.stage(), result.digest);
    if (std::ranges::count(stages, result.stage(), &Stage::name) == 0)
      stages.push_back(result.score.stage);
  }
  ReferenceCopies copies;
  if (stages.empty()) return copies;
  ASSIGN_OR_RETURN(const OurSolutions ours, OurSolutions::Read(stages));
  for (const Grade& grade : grades.grades) {
    std::map<std::string, int> percent;
    for (const Origin& origin : grade.origins) {
      if (!candidates.contains({origin.stage, origin.files})) continue;
      ASSIGN_OR_RETURN(percent[origin.stage], MatchOf(origin, ours, out_dir));
    }
    const std::string matches = NotableMatches(grade, percent, ours, grades);
    if (!matches.empty()) copies[grade.submission] = matches;
  }
  return copies;
}

}  // namespace grading
