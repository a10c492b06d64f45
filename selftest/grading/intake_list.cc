// Part of Raftlab, under the MIT License (see LICENSE).
//
//   intake_list STAGE SUBMISSION...
//
// For same_files_test.py: prints the files that the grader takes from each submission for a stage,
// without a build and without guesses. A line is "file PATH" or "warning SENTENCE", and "end" follows each
// submission. For a folder, each line "home PATH" has a file that the build locally offers to the compiler.

#include <cstdio>
#include <string>

#include "grading/stage_build.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"

namespace grading {
namespace {

void PrintHome(const std::string& path, const GradingPlan& plan, const Site& site) {
  DiskTree tree(path);
  const PlanInput input =
      ReadPlanInput(&tree, SourceSetOfStage(plan, plan.catalog.stages[0], site), site.root);
  for (const auto& [file, text] : input.texts) std::printf("home %s\n", file.c_str());
}

absl::Status PrintIntake(const std::string& path, const GradingPlan& plan, const Site& site,
                         const Sandbox& sandbox) {
  PrintHome(path, plan, site);
  const auto scratch = ScratchFolder::Make();
  if (!scratch.ok()) return scratch.status();
  const auto taken =
      TakeForPlan(plan, {.name = "ada", .path = path}, site, sandbox, scratch->path());
  if (!taken.ok()) return taken.status();
  for (const TakenFile& file : taken->AsWritten().files)
    std::printf("file %s\n", file.path.c_str());
  for (const Finding& finding : taken->AsWritten().findings) {
    if (finding.severity != Finding::Severity::kNote)
      std::printf("warning %s\n", finding.text.c_str());
  }
  std::printf("end\n");
  return absl::OkStatus();
}

absl::Status PrintIntakes(const std::string& stage, const std::vector<std::string>& paths) {
  const Site site = Site::Find();
  auto catalog = LoadCatalog(site);
  if (catalog.ok()) catalog = SelectStages(*catalog, stage);
  if (!catalog.ok()) return catalog.status();
  GradingPlan plan;
  plan.catalog = *std::move(catalog);
  const auto editable = SelectEditable(plan, site);
  if (!editable.ok()) return editable.status();
  plan.editable = *editable;
  const Sandbox sandbox = FindSandbox().sandbox;
  absl::Status status;
  for (const std::string& path : paths) status.Update(PrintIntake(path, plan, site, sandbox));
  return status;
}

}  // namespace
}  // namespace grading

int main(int argc, char** argv) {
  if (argc < 2) return grading::Complain(absl::InvalidArgumentError("name a stage."));
  const absl::Status status = grading::PrintIntakes(argv[1], {argv + 2, argv + argc});
  return status.ok() ? 0 : grading::Complain(status);
}
