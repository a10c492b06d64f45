// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/review.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/subject.h"
#include "grading/tables/text.h"
#include "sim/rules.h"

namespace grading {
namespace {

constexpr size_t kLongestReason = 500;  // bytes

constexpr char kSlow[] = "slow";  // no finding has this kind

// One reason why a grade is not final.
struct Reason {
  std::vector<std::string> stages;
  std::string why;
  std::string kind = {};  // of its finding
};

bool IsSettled(const Grade& grade, const std::string& stage) {
  return std::ranges::count(grade.settled, stage) > 0;
}

// An archive within a submission is only a warning if it cannot be read, because it may be a mere
// backup. If files are missing, it is their likely cause, so it comes before them.
void BlameUnreadArchives(const Grade& grade, std::vector<Reason>* reasons) {
  const std::set<std::string> kinds = {"damaged",    "empty",    "encrypted",
                                       "no-archive", "too-deep", "unreadable"};
  for (const Finding& finding : grade.findings) {
    if (finding.severity != Finding::Severity::kWarning || !kinds.contains(finding.kind)) continue;
    const auto missing = std::ranges::find_if(*reasons, [&](const Reason& it) {
      const bool shares_a_stage =
          std::ranges::find_first_of(it.stages, finding.stages) != it.stages.end();
      return it.kind == "missing-file" && (finding.stages.empty() || shares_a_stage);
    });
    if (missing == reasons->end()) continue;
    reasons->insert(missing,
                    {missing->stages, finding.text.substr(0, kLongestReason), finding.kind});
  }
}

void AddReasonsOfFindings(const Grade& grade, std::vector<Reason>* reasons) {
  for (const Finding& finding : grade.findings) {
    if (!RequiresReview(finding)) continue;
    Finding open = finding;
    std::erase_if(open.stages, [&](const std::string& stage) { return IsSettled(grade, stage); });
    if (open.stages.empty() && !finding.stages.empty()) continue;
    open.text = finding.text.substr(0, kLongestReason);
    reasons->push_back({open.stages, TextWithCause(open, grade), open.kind});
  }
  BlameUnreadArchives(grade, reasons);
}

void AddReasonsOfRuns(const Grade& grade, const StageScore& stage, std::vector<Reason>* reasons) {
  std::vector<std::string> open, faulty, slow;
  const Run* unloaded = nullptr;
  for (const TestScore& test : stage.tests) {
    const TestResult* result = ResultOf(grade, test.test);
    if (!test.graded) open.push_back(test.test);
    if (result == nullptr) continue;
    const Run* const loss = result->FirstLoss();
    if (loss != nullptr && loss->rule.id == sim::run_rules::kLoads.id) unloaded = loss;
    if (HasLostByTheClock(*result)) slow.push_back(test.test);
    if (test.graded && result->Count(Verdict::kFrameworkFault) > 0) faulty.push_back(test.test);
  }
  const auto add = [&](const std::string& why) { reasons->push_back({{stage.stage.name}, why}); };
  if (unloaded != nullptr) {
    add("A server could not be loaded: " + unloaded->message.substr(0, kLongestReason));
  }
  if (!slow.empty()) {
    reasons->push_back({{stage.stage.name},
                        "The real-time limit was exceeded in " + SomeOf(slow, 3) + ".",
                        kSlow});
  }
  if (!open.empty())
    add("The points of " + SomeOf(open, 3) + " are undecided, because the runs were inconclusive.");
  if (!faulty.empty()) add("The framework failed in " + SomeOf(faulty, 3) + ".");
}

std::vector<Reason> ReasonsOf(const Grade& grade) {
  std::vector<Reason> reasons;
  AddReasonsOfFindings(grade, &reasons);
  if (grade.results.fault.empty()) {
    for (const StageScore& stage : grade.sheet.stages) {
      if (!IsSettled(grade, stage.stage.name)) AddReasonsOfRuns(grade, stage, &reasons);
    }
  } else if (reasons.empty()) {
    reasons.push_back({.why = "The framework gave up: " + grade.results.fault});
    for (const StageScore& stage : grade.sheet.stages) {
      if (stage.possible == 0) reasons.back().stages.push_back(stage.stage.name);
    }
  }
  return reasons;
}

// What a grader can do about the cause, unless the reason itself says so.
std::string RemedyFor(const Reason& reason, const StaffCommands& commands) {
  if (reason.kind == kOtherTests || reason.kind == kOlderTests || reason.kind == kUnequalTests)
    return absl::StrCat("To grade the stored files again, run `", commands.Regrade(reason.stages),
                        "`.");
  if (reason.kind == kOtherAssignment || reason.kind == kTwoAssignments)
    return "If you graded a download with the wrong --stages, repeat that command with --withdraw.";
  if (reason.kind == kOtherBranch) return "Use --branch to grade another branch.";
  if (reason.kind == kSlow) return "Check whether the solution is slow or stuck, or grade again.";
  return "";
}

}  // namespace

bool RequiresReview(const Finding& finding) {
  static const auto* const kinds =
      new std::set<std::string>{kAmbiguous,       kUncommitted,    kSkeleton,
                                kLateWithoutTime, kOtherTests,     kUnclearStudent,
                                kDoubtfulDate,    kOtherBranch,    kUngradedCommit,
                                kDraft,           kOldDecision,    kImplausible,
                                kOurSolution,     kUnbuiltCommit,  kOlderTests,
                                kUnequalTests,    kUnclearRow,     kAssertionsUnchecked,
                                kOtherAssignment, kTwoAssignments, kNoLateRule};
  return finding.severity == Finding::Severity::kError || kinds->contains(finding.kind);
}

bool HasLostByTheClock(const TestResult& test) {
  return test.lost > 0 || std::ranges::any_of(test.runs, [](const Run& run) {
           const Run& end = run.behind.empty() ? run : run.behind.back();
           return end.rule.id == sim::run_rules::kRealTime.id;
         });
}

std::vector<std::string> ReviewReasons(const Grade& grade) {
  std::vector<std::string> sentences;
  for (const auto& [stages, why, kind] : ReasonsOf(grade)) {
    const bool names_its_stage = stages.size() == 1 && why.starts_with(stages.front() + " ");
    const bool needs_stages = !stages.empty() && !names_its_stage;
    sentences.push_back(needs_stages ? absl::StrCat(absl::StrJoin(stages, ", "), ": ", why) : why);
  }
  return sentences;
}

bool NeedsReview(const Grade& grade) { return !ReasonsOf(grade).empty(); }

bool NeedsReviewIn(const Grade& grade, const std::vector<std::string>& stages) {
  // A fault in one stage hides the reasons of the others.
  if (!grade.results.fault.empty()) return NeedsReview(OnlyStages(grade, stages));
  return std::ranges::any_of(ReasonsOf(grade), [&](const Reason& it) {
    return it.stages.empty() || std::ranges::find_first_of(it.stages, stages) != it.stages.end();
  });
}

std::vector<std::string> StagesToReview(const Grade& grade) {
  std::set<std::string> stages;
  for (const Reason& reason : ReasonsOf(grade))
    stages.insert(reason.stages.begin(), reason.stages.end());
  return {stages.begin(), stages.end()};
}

std::string ReviewText(const Grade& grade, const StaffCommands& commands) {
  std::vector<std::string> sentences = ReviewReasons(grade);
  std::set<std::string> acceptable, without_time;
  for (const Reason& reason : ReasonsOf(grade)) {
    const std::string remedy = RemedyFor(reason, commands);
    if (!remedy.empty() && std::ranges::count(sentences, remedy) == 0) sentences.push_back(remedy);
    (reason.kind == kLateWithoutTime ? without_time : acceptable)
        .insert(reason.stages.begin(), reason.stages.end());
  }
  for (const AssignmentCell& cell : grade.cells) {
    std::vector<std::string> stages;
    for (const CellPart& part : cell.parts) {
      if (without_time.contains(part.stage)) stages.push_back(part.stage);
    }
    if (stages.empty()) continue;
    sentences.push_back(absl::StrCat("Add the row \"handed in ", absl::StrJoin(stages, "+"), ",",
                                     grade.identifier, ",YYYY-MM-DD HH:MM\" to deadlines.csv."));
  }
  // An "ok" for late work without a time would waive its penalty.
  for (const std::string& stage : without_time) acceptable.erase(stage);
  // An excused stage ignores every other row.
  for (const std::string& stage : ExcusedStages(grade)) acceptable.erase(stage);
  if (!acceptable.empty() && grade.results.fault.empty()) {
    sentences.push_back(absl::StrCat("To accept the score, add the row \"", grade.identifier, ",",
                                     absl::StrJoin(acceptable, "+"), ",ok\" to adjustments.csv."));
  }
  return absl::StrJoin(sentences, " ");
}

std::string StatusOf(const Grade& grade) {
  const std::string outcome = OutcomeOf(grade);
  if (outcome == "graded" && !UnmarkedParts(grade).empty()) return "not marked yet";
  const bool is_unbuilt = outcome == "build failed" || outcome == "nothing to grade";
  return is_unbuilt && NeedsReview(grade) ? "needs review" : outcome;
}

std::string OutcomeOf(const Grade& grade) {
  if (!HasHandedIn(grade)) return "nothing handed in";
  if (!grade.results.fault.empty()) return "framework fault";
  if (grade.results.interrupted_by != 0) return "interrupted";
  if (!grade.build.ok) return grade.files.empty() ? "nothing to grade" : "build failed";
  return NeedsReview(grade) ? "needs review" : "graded";
}

}  // namespace grading
