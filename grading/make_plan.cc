// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/make_plan.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "grading/judge_version.h"
#include "grading/stage_build.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/compile/student_build.h"
#include "grading/submissions/crypto.h"
#include "runner/campaign.h"
#include "runner/system/status_macros.h"
#include "runner/version.h"

namespace grading {
namespace {

absl::Status ReadRaft(const std::string& text, GradingPlan* plan) {
  if (text.empty() || text == "own") return absl::OkStatus();
  if (text != "reference") {
    return absl::InvalidArgumentError(absl::StrCat(
        "--raft ", text, ": expected `own` (services run on the student's Raft) or `reference`."));
  }
  if (!RunsOnRaft(plan->catalog)) {
    return absl::InvalidArgumentError(
        "--raft selects the Raft that services run on, but none of the stages has a service: leave "
        "it out.");
  }
  plan->reference_raft = true;
  return absl::OkStatus();
}

absl::Status ReadBudget(const std::string& text, GradingPlan* plan) {
  if (text.empty()) return absl::OkStatus();
  int64_t seconds = 0;
  if (!absl::SimpleAtoi(text, &seconds) || seconds <= 0) {
    return absl::InvalidArgumentError(
        absl::StrCat("--budget ", text, ": expected a whole number of seconds, such as 300."));
  }
  plan->budget.length = absl::Seconds(seconds);
  return absl::OkStatus();
}

}  // namespace

absl::Status MakePlan(const GradeOptions& options, const Site& site, const Catalog& all,
                      GradingPlan* plan) {
  CampaignOptions with_strategy = options.campaign;
  with_strategy.strategy = options.chosen.strategy;
  ASSIGN_OR_RETURN(const auto campaign, MakeCampaign("grade", with_strategy));
  plan->seeds = options.chosen.seeds;
  plan->countings = options.chosen.countings;
  plan->warned_stages = options.chosen.warned_stages;
  plan->strategy = campaign.strategy;
  RETURN_IF_ERROR(ReadBudget(options.budget, plan));
  ASSIGN_OR_RETURN(plan->catalog, SelectStages(all, options.stages));
  RETURN_IF_ERROR(ReadRaft(options.chosen.raft, plan));
  ASSIGN_OR_RETURN(plan->editable, SelectEditable(*plan, site));
  ASSIGN_OR_RETURN(plan->our_solutions, OurSolutions::Read(plan->catalog.stages));
  plan->framework = absl::StrCat(Version(), ", commit ", CommitOfFramework());
  plan->compiler = CompilerVersion();
  for (const Stage& stage : plan->catalog.stages) {
    ASSIGN_OR_RETURN(
        plan->judges[stage.name],
        JudgeVersion(site, stage.program, SourceSetOfStage(*plan, stage, site), stage.name));
  }
  const bool runs_tests = !options.plan && !options.merge;
  return runs_tests ? TryMachine(site) : absl::OkStatus();
}

std::string VersionOf(const GradingPlan& plan) {
  std::string text = absl::StrCat(plan.compiler, "\n", CompilerOptions(), "\n");
  for (const auto& [stage, judge] : plan.judges) absl::StrAppend(&text, judge, "\n");
  return Sha256Hex(text);
}

}  // namespace grading
