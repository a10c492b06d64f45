// Part of Raftlab, under the MIT License (see LICENSE).
//
// ./lab grade --reference. It is a newcomer's first command, so it has a program of its own: nobody
// must wait until the staff's whole tool is compiled.

#include <algorithm>
#include <string>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "grading/commands/course_option.h"
#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/commands/tool.h"
#include "runner/results/json_report.h"
#include "runner/results/junit_report.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/terminal.h"
#include "runner/system/generated_files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kDefaultSeeds[] = "3";  // no student's grade depends on them

struct Options {
  CampaignOptions campaign;
  std::string stages;
  std::string out;
  bool all_rows = false;
};

constexpr char kNextSteps[] = R"(
Try next:
  ./lab replay Raft2B.Backup --seed 1 --html run.html   draw one run, for your browser
  ./lab mutants E02 --quick                             see how the tests find a known bug
  ./lab site --staff                                    the manual and the labs as a website
  ./lab grade --reference --all-rows                    all labs, with a row for each test
)";

// Returns the score sheet with one row for each stage.
std::string StagesText(const ScoreSheet& sheet) {
  std::string text = "\nstage  tests passed          points  title\n";
  for (const StageScore& stage : sheet.stages) {
    const auto passed = std::ranges::count_if(
        stage.tests, [](const TestScore& test) { return test.graded && test.tally.failed == 0; });
    absl::StrAppendFormat(&text, "%-5s  %12s  %14s  %s\n", stage.stage.name,
                          absl::StrCat(passed, " of ", stage.tests.size()),
                          absl::StrFormat("%.1f of %.1f", ShownPoints(stage), stage.possible),
                          stage.stage.title);
  }
  return text;
}

// --out DIR gets the score sheet, and the JSON and JUnit files unless they have paths of their own.
absl::Status WriteOut(const Options& options, const Results& results,
                      const std::vector<Stage>& stages, const ScoreSheet* sheet,
                      const std::string& text) {
  absl::Status status = WriteGenerated(options.out + "/scores.txt", text);
  if (options.campaign.json.empty())
    status.Update(
        WriteGenerated(options.out + "/results.json", JsonReport(results, stages, sheet)));
  if (options.campaign.junit.empty())
    status.Update(WriteGenerated(options.out + "/results.xml", JunitReport(results)));
  return status;
}

absl::StatusOr<int> GradeReference(const Options& options, const Site& site) {
  ASSIGN_OR_RETURN(Campaign campaign, MakeCampaign("grade", options.campaign, kDefaultSeeds));
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(const auto selected, SelectStages(catalog, options.stages));
  if (!options.out.empty()) {
    RETURN_IF_ERROR(MakeFolder("--out", options.out));
    RETURN_IF_ERROR(OutputFile::Open("--out", options.out + "/scores.txt").status());
  }
  ASSIGN_OR_RETURN(ReportFiles files, ReportFiles::Open(options.campaign));

  campaign.tests = selected.tests;
  campaign.Follow(catalog);
  const bool is_short = !options.all_rows && isatty(STDOUT_FILENO) == 1;
  campaign.prints_table = !is_short;
  const Results results = RunCampaign(campaign, site);
  Print(Fitted(CausesText(results, FindCauses(results), UseColour()) + WarningsText(results) +
               SummaryText(results)));
  const ScoreSheet sheet =
      MakeScoreSheet(selected.stages, selected.tests, results.tests, campaign.countings);
  const bool whole = results.interrupted_by == 0 && results.fault.empty();
  const std::string text =
      whole ? ScoreSheetText(sheet) : "\nNo score sheet: not every test was run.\n";
  Print(whole && is_short ? StagesText(sheet) + kNextSteps : text);
  absl::Status written = files.Write(results, selected.stages, whole ? &sheet : nullptr);
  if (!options.out.empty())
    written.Update(WriteOut(options, results, selected.stages, whole ? &sheet : nullptr, text));
  if (!written.ok()) return written;
  return ExitCodeOf(results);
}

Action PrepareGrade(Arguments& line) {
  Options options;
  line.Read("--stages", &options.stages);
  line.Read("--out", &options.out);
  line.Read("--all-rows", &options.all_rows);
  ReadCampaignOptions(line, &options.campaign);
  return [options](const Site& site) { return GradeReference(options, site); };
}

}  // namespace
}  // namespace grading

int main(int argc, char** argv) {
  return grading::RunTool(argc, argv, {{"grade --reference", grading::PrepareGrade}},
                          grading::WithCourseOption);
}
