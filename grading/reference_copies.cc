// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reference_copies.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "absl/strings/match.h"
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

// How a student's graded files compare with the reference.
struct Comparison {
  std::map<std::string, int> percent;  // by stage
  bool has_other_code = false;
};

absl::StatusOr<Comparison> Compare(const Grade& grade, const OurSolutions& ours,
                                   const std::string& out_dir) {
  Comparison comparison;
  for (const Origin& origin : grade.origins) {
    const std::string folder = FolderOf(out_dir, origin) + "/files/";
    ASSIGN_OR_RETURN(const auto paths, ListFilesBelow(folder));
    std::string code;
    bool is_repair = false;
    for (const std::string& path : paths) {
      ASSIGN_OR_RETURN(const std::string text, ReadTextFile(folder + path));
      const std::string bare = BareCode(text);
      is_repair |= absl::StrContains(text, kRepairMark);
      comparison.has_other_code |= !ours.Contains(bare);
      code += bare;
    }
    comparison.percent[origin.stage] = is_repair ? 0 : ours.PercentIn(origin.stage, code);
  }
  return comparison;
}

// The last stage for which these files were submitted.
std::string LastStageOf(const Origin& origin, const Grade& grade) {
  std::string last_stage;
  for (const Origin& other : grade.origins) {
    if (other.files == origin.files) last_stage = other.assignment;
  }
  return last_stage;
}

// A course may publish a solution once its assignment is over.
bool MayBePublished(const Origin& origin, const std::string& last_stage,
                    const ClassGrades& grades) {
  for (const Assignment& own : grades.assignments) {
    if (std::ranges::count(own.stages, origin.stage) == 0) continue;
    const bool is_on_time = origin.handed_in != 0 && origin.handed_in <= own.due;
    return !is_on_time && std::ranges::count(own.stages, last_stage) == 0;
  }
  return false;
}

ReferenceMatches NotableMatches(const Grade& grade, Comparison comparison, const OurSolutions& ours,
                                const ClassGrades& grades) {
  constexpr int kMost = 50, kNearlyAll = 90;
  const auto is_copied = [&](const std::string& stage) {
    return comparison.percent[stage] > (ours.IsShort(stage) ? kNearlyAll : kMost);
  };
  ReferenceMatches matches;
  for (const Origin& origin : grade.origins) {
    if (ours.IsShort(origin.stage) || !is_copied(origin.stage)) continue;
    // Original work on a later stage may build on a solution that the course has published.
    const std::string last_stage = LastStageOf(origin, grade);
    const bool has_original_work = comparison.has_other_code && !is_copied(last_stage);
    if (has_original_work && MayBePublished(origin, last_stage, grades)) continue;
    matches[origin.stage] = comparison.percent[origin.stage];
  }
  return matches;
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
  const auto is_candidate = [&](const Origin& it) {
    return candidates.contains({it.stage, it.files});
  };
  for (const Grade& grade : grades.grades) {
    if (std::ranges::none_of(grade.origins, is_candidate)) continue;
    ASSIGN_OR_RETURN(const Comparison comparison, Compare(grade, ours, out_dir));
    const ReferenceMatches matches = NotableMatches(grade, comparison, ours, grades);
    if (!matches.empty()) copies[grade.submission] = matches;
  }
  return copies;
}

}  // namespace grading
