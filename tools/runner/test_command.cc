// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/assertion_check.h"
#include "runner/commands.h"
#include "runner/coverage/comparison.h"
#include "runner/coverage/coverage.h"
#include "runner/grader_check.h"
#include "runner/guide.h"
#include "runner/hopeless.h"
#include "runner/isolation.h"
#include "runner/last_mistakes.h"
#include "runner/last_runs.h"
#include "runner/report_additions.h"
#include "runner/results/causes.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/sanitizer_request.h"
#include "runner/solution/home_build.h"
#include "runner/steps.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// Names the manually graded parts and the documents of the assignments that were tested.
std::string MarkingsText(const Course& course, const ScoreSheet& sheet) {
  std::string text;
  for (const Marking& marking : course.markings) {
    const bool is_tested = std::ranges::any_of(sheet.stages, [&](const StageScore& it) {
      return std::ranges::count(marking.stages, it.stage.name) > 0;
    });
    if (!is_tested) continue;
    std::vector<std::string> items = marking.documents;
    for (const MarkedPart& part : marking.parts) {
      items.push_back(absl::StrCat(part.name, " (", part.points, " of its 100 points)"));
    }
    absl::StrAppend(&text, "Not tested here, but part of ", marking.assignment, ": ",
                    absl::StrJoin(items, ", "), "\n");
  }
  return PlainText(text);
}

constexpr char kDefaultSeeds[] = "10";
// The prompt and a line of the launcher follow the last screen.
constexpr int64_t kRowsAfterScreen = 2;
// The output with the table has the whole report further up.
constexpr int64_t kRowsAfterTable = 26;
constexpr char kFloodText[] =
    "Stopped early, because your code floods the network. To run every test anyway, add --seeds "
    "10.\n";

absl::Status PrintCoverage(const Site& site, const Catalog& catalog, const Campaign& campaign,
                           const Results& results) {
  absl::StatusOr<std::string> text = CoverageText(site, catalog, campaign);
  if (!text.ok()) return text.status();
  Print(*text);
  text = ComparisonText(site, catalog, campaign, results);
  if (text.ok()) Print(*text);
  return text.status();
}

bool WasCutShort(const Campaign& campaign, const Results& results) {
  if (results.interrupted_by != 0 || !results.fault.empty()) return true;
  if (campaign.go_on && !campaign.go_on()) return true;
  return campaign.stops_at_failure && results.failed_tests() > 0;
}

// The stages of which all tests have run to their end.
std::vector<Stage> WholeStages(const Catalog& catalog, const Campaign& campaign,
                               const Results& results) {
  const bool was_cut_short = WasCutShort(campaign, results);
  std::vector<Stage> whole;
  std::ranges::copy_if(catalog.stages, std::back_inserter(whole), [&](const Stage& stage) {
    return !was_cut_short && std::ranges::count(catalog.tests, stage.name, &Test::stage) ==
                                 std::ranges::count(campaign.tests, stage.name, &Test::stage);
  });
  return whole;
}

std::string NextCommandText(const Site& site, const std::vector<Stage>& whole,
                            const Results& results) {
  if (whole.empty() || ExitCodeOf(results) != kPassed || !site.IsStudents()) return "";
  // The launcher compares the folder's tests with its course (tools/install/folder/course_view.py).
  if (const char* const lacking = std::getenv("RAFTLAB_LACKING_TESTS")) {
    return absl::StrCat("\n", lacking, "\n");
  }
  // The launcher knows the stages that a student's folder has not received yet.
  const char* const electives = std::getenv("RAFTLAB_ELECTIVES");
  return absl::StrCat("\nAll tests pass. Next: `./lab submit ", whole.back().name,
                      "` packs your work",
                      site.IsFolder() ? ", and `./lab next` adds the next stage" : "", ".\n",
                      electives == nullptr ? "" : absl::StrCat(electives, "\n"));
}

// `digests` has DigestOfCode() from before the runs, by program.
void Remember(const Site& site, const Campaign& campaign, const Results& results, const Run* shown,
              const ScoreSheet& sheet, const std::vector<Stage>& whole,
              const std::map<std::string, std::string>& digests) {
  LastRuns last = ReadLastRuns(site);
  last.Add(results, shown);
  // `--failed` would take the default seeds for a wish, and run them all.
  if (shown != nullptr && campaign.stops_hopeless_tests) last.seeds.clear();
  for (const StageScore& score : sheet.stages) {
    if (std::ranges::count(whole, score.stage.name, &Stage::name) == 0) continue;
    std::erase_if(last.stages,
                  [&](const TestedStage& old) { return old.name == score.stage.name; });
    last.stages.push_back({score.stage.name, ShownPoints(score), score.possible,
                           std::ssize(results.seeds), digests.at(score.stage.program)});
  }
  WriteLastRuns(site, last);
}

enum class CheckTime { kNever, kBeforeResults, kAfterResults };

// `./lab watch` sets the variable, because its results must not wait for the checks.
CheckTime TimeOfChecks(const CampaignOptions& options) {
  const char* const variable = std::getenv("RAFTLAB_GRADER_CHECK");
  const std::string_view wish = variable != nullptr ? variable : "";
  if (options.coverage || wish == "never") return CheckTime::kNever;
  return wish == "after" ? CheckTime::kAfterResults : CheckTime::kBeforeResults;
}

// Such as a file that would not reach the grader. Labs on one Raft have the same remarks about it.
std::string RemarksOfBuild(const Campaign& campaign, const Site& site) {
  constexpr size_t kMostRemarks = 6;
  std::vector<std::string> remarks;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (std::string& remark : RemarksAtHome({.build = site.build, .lab = FolderOf(program)})) {
      if (std::ranges::count(remarks, remark) == 0) remarks.push_back(std::move(remark));
    }
  }
  std::string text;
  for (size_t i = 0; i < std::min(remarks.size(), kMostRemarks); ++i)
    text += sim::Wrapped("warning: " + remarks[i], "");
  if (remarks.size() <= kMostRemarks) return text;
  return absl::StrCat(text, "`./lab submit` shows ", remarks.size() - kMostRemarks,
                      " more about your files.\n");
}

// The results may come from a backup of the student's source, so this warning must not scroll away.
std::string TiesText(const Campaign& campaign, const Site& site) {
  std::string text;
  std::set<std::string> printed;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (const std::string& tie : TiesAtHome({.build = site.build, .lab = FolderOf(program)})) {
      if (printed.insert(tie).second) text += sim::Wrapped("warning: " + tie, "");
    }
  }
  return text;
}

ScoreSheet OnlyStages(const std::vector<Stage>& stages, ScoreSheet sheet) {
  std::erase_if(sheet.stages, [&stages](const StageScore& score) {
    return std::ranges::count(stages, score.stage.name, &Stage::name) == 0;
  });
  return sheet;
}

std::string RetestRow(const Catalog& catalog, const Cause& cause, bool has_step) {
  const std::string task = has_step ? "Next: write or fix that step" : "Next: fix the mistake";
  if (std::getenv("RAFTLAB_WATCHING") != nullptr) return task + " and save.\n";
  const Test& test = cause.tests.front().test->test;
  const bool is_scored = std::ranges::count(catalog.stages, test.stage, &Stage::name) > 0;
  return absl::StrCat(task, ", then run ", tests::LabCommand(), " test ",
                      is_scored ? test.stage : test.name,
                      cause.first().isolated ? " --isolated" : "", has_step ? "\n" : " --failed\n");
}

void RememberMistakes(const Site& site, const Catalog& catalog, const Screen& screen) {
  std::vector<ListedMistake> mistakes;
  for (const Cause& cause : screen.causes) {
    const Run& run = cause.first();
    const Test& test = std::ranges::find(cause.tests, &run, &Cause::In::first)->test->test;
    const Lab& lab = LabOf(catalog.labs, test.program);
    mistakes.push_back({.title = MistakeTitle(screen.results, screen.sheet, cause),
                        .lab = lab.folder,
                        .code = DigestOfCode(lab),
                        .run = run});
  }
  WriteLastMistakes(site, mistakes);
}

// Returns the exit code, or nothing if the grader gets other results.
absl::StatusOr<std::optional<int>> RunAndReport(const CampaignOptions& options, const Site& site,
                                                bool is_repeat) {
  ASSIGN_OR_RETURN(Campaign campaign, MakeCampaign("test", options, kDefaultSeeds));
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(campaign.tests, SelectAll(catalog.RunnableTests(), options.names));
  if (!options.failed.empty()) {
    std::erase_if(campaign.tests, [&](const Test& test) {
      return std::ranges::count(options.failed, test.name) == 0;
    });
    if (campaign.tests.empty())
      return absl::InvalidArgumentError("--failed: none of these tests failed in its last run");
  }
  campaign.Follow(catalog.course);
  const std::string build_remarks = is_repeat ? "" : RemarksOfBuild(campaign, site);
  Print(build_remarks);
  std::map<std::string, Isolation> isolations;
  if (options.isolated) {
    ASSIGN_OR_RETURN(isolations, IsolateOwnServers(site, ProgramsOf(campaign.tests)));
  }
  for (const auto& [program, isolation] : isolations) {
    campaign.launches[program] = JudgeOf(site, program, isolation);
  }
  if (options.coverage) RETURN_IF_ERROR(PrepareCoverage(site, &campaign));
  ASSIGN_OR_RETURN(ReportFiles files, ReportFiles::Open(options));
  ASSIGN_OR_RETURN(const auto costs, LoadCosts(site));
  ASSIGN_OR_RETURN(Guide guide, Guide::Make(site, catalog, &campaign));
  std::map<std::string, std::string> digests;
  for (const Stage& stage : catalog.stages)
    digests[stage.program] = DigestOfCode(LabOf(catalog.labs, stage.program));

  const bool is_short = !options.rows && isatty(STDOUT_FILENO) == 1;
  campaign.prints_table = !is_short;
  campaign.stops_at_failure = options.fail_fast;
  // Somebody who names the seeds, or asks for coverage, wants to compare many runs.
  const bool has_default_seeds = options.seeds.empty() && options.seed.empty();
  const bool writes_reports = !options.json.empty() || !options.junit.empty();
  campaign.stops_hopeless_tests = has_default_seeds && !options.coverage;
  campaign.needs_all_reports = writes_reports || options.coverage;
  GraderCheck check(site, campaign);
  const CheckTime check_time = TimeOfChecks(options);
  const bool checks_grader = check_time != CheckTime::kNever && !options.isolated;
  bool has_dropped_assertions = false;
  const auto check_results = [&](const Results& results, const Run* reported) {
    if (checks_grader) check.Check(reported);
    if (!check.differs()) has_dropped_assertions = DropCostlyAssertions(campaign, results, site);
  };
  const auto must_repeat = [&] { return check.differs() || has_dropped_assertions; };
  FloodWatch flood(costs);
  // A script that reads the files expects a result for each test.
  if (campaign.stops_hopeless_tests && !writes_reports)
    campaign.go_on = [&flood] { return !flood.has_flood(); };
  campaign.on_answer = [&](const Job& job, const tests::Answer& answer) {
    if (campaign.go_on) flood.Note(answer.run);
    if (checks_grader) check.Note(job, answer);
  };
  if (check_time == CheckTime::kBeforeResults && checks_grader) {
    campaign.may_print = [&] {
      check.CheckEarly();
      return !must_repeat();
    };
  }
  Results results = RunCampaign(campaign, site);

  guide.Note(results);
  const std::vector<Stage> whole = WholeStages(catalog, campaign, results);
  const std::optional<MissingStep> missing = guide.Find(whole, results);
  std::map<std::string, double> hidden;
  for (const CourseStage& stage : catalog.course.stages) hidden[stage.name] = stage.hidden_points;
  const bool has_points = results.interrupted_by == 0 && results.fault.empty();
  const ScoreSheet sheet =
      has_points ? OwnScoreSheet(catalog.stages, catalog.tests, results, hidden, campaign.countings)
                 : ScoreSheet();
  const std::vector<Cause> causes =
      OrderedCauses(results, sheet, missing.has_value() ? missing->failure : nullptr);
  const Run* const shown = causes.empty() ? nullptr : &causes.front().first();
  if (shown != nullptr)
    CompleteReport(campaign, site, const_cast<Run*>(shown));  // it is in `results`
  if (check_time == CheckTime::kBeforeResults) check_results(results, shown);
  if (must_repeat()) return std::nullopt;

  const ScoreSheet scores = OnlyStages(whole, sheet);
  const std::string remarks = MarkingsText(catalog.course, sheet);
  const std::string step = missing.has_value() ? StepText(*missing) : "";
  const std::string ties = TiesText(campaign, site);
  Screen screen = {.results = results,
                   .sheet = scores,
                   .causes = causes,
                   .progress = remarks,
                   .rows = is_short ? TerminalRows() - kRowsAfterScreen : kRowsAfterTable,
                   .colour = UseColour(),
                   .has_step = missing.has_value()};
  if (NeedsSanitizer(results, shown)) screen.rows -= kSanitizerRows;
  if (flood.has_flood()) screen.progress += kFloodText;
  if (!WasCutShort(campaign, results)) screen.progress += StoppedTestsText(results);
  screen.progress +=
      whole.empty() ? SubsetRow(results, !options.failed.empty()) : StageRows(scores);
  screen.progress += step;
  if (shown != nullptr)
    screen.next = RetestRow(catalog, causes.front(), missing.has_value()) + ties;
  if (is_short && shown != nullptr && results.fault.empty()) {
    if (!has_points) Print(SummaryText(results));
    Print(ScreenText(screen));
  } else {
    std::string rest = WarningsText(results, /*all_notes=*/options.rows) + SummaryText(results);
    if (shown == nullptr) rest += CompilerWarningsText(campaign, site);
    if (!options.coverage && !options.isolated && CanBeCompared(results))
      rest += "To see which lines correlate with the failures, add --coverage to this command.\n";
    const bool prints_all = shown == nullptr || options.rows;
    if (prints_all) rest += CostsText(results, costs);
    rest += PointsText(catalog.stages, catalog.tests, results, hidden, campaign.countings);
    if (shown == nullptr) rest += remarks + step + NextCommandText(site, whole, results);
    Print(Fitted(CausesText(results, causes, UseColour()) + rest));
    if (shown != nullptr && !options.coverage) Print("\n" + ScreenText(screen));
  }
  Remember(site, campaign, results, shown, sheet, whole, digests);
  RememberMistakes(site, catalog, screen);
  if (check_time == CheckTime::kAfterResults) check_results(results, shown);
  if (must_repeat()) return std::nullopt;
  if (NeedsSanitizer(results, shown)) RequestSanitizer(results, *shown, site);
  RETURN_IF_ERROR(files.Write(results, catalog.stages, nullptr));
  if (options.coverage) {
    const absl::Status printed = PrintCoverage(site, catalog, campaign, results);
    if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
    RETURN_IF_ERROR(printed);
    if (shown != nullptr) Print("\n" + ScreenText(screen));
  }
  if (shown == nullptr) Print(ties);
  return ExitCodeOf(results);
}

}  // namespace

absl::StatusOr<int> TestCommand(const CampaignOptions& options, const Site& site) {
  // The grader's way may differ, and then the assertions may still cost points.
  constexpr int kMostRepeats = 2;
  ASSIGN_OR_RETURN(std::optional<int> code, RunAndReport(options, site, /*is_repeat=*/false));
  CampaignOptions as_grader = options;
  as_grader.isolated = true;
  for (int repeat = 0; !code.has_value() && repeat < kMostRepeats; ++repeat) {
    ASSIGN_OR_RETURN(code, RunAndReport(as_grader, site, /*is_repeat=*/true));
  }
  return code.value_or(kFault);
}

}  // namespace grading
