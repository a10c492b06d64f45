// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/test_output.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "report/text/wrap.h"
#include "runner/coverage/comparison.h"
#include "runner/feedback/report_additions.h"
#include "runner/feedback/story_warnings.h"
#include "runner/guide/step_code.h"
#include "runner/own_tests.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/solution/local_build.h"
#include "runner/system/files.h"
#include "runner/system/launcher.h"
#include "runner/system/plain_text.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

constexpr char kFloodText[] =
    "Stopped early, because your code floods the network. To run every test anyway, add --seeds "
    "10.\n";

// Names the manually graded parts and the documents of the assignments that were tested.
std::string MarkingsText(const Course& course, const std::vector<Test>& tests) {
  std::string text;
  for (const Marking& marking : course.markings) {
    const bool is_tested = std::ranges::any_of(
        tests, [&](const Test& it) { return std::ranges::count(marking.stages, it.stage) > 0; });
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

// The results may come from a backup of the student's source, so this warning must not scroll away.
std::string TiesText(const Campaign& campaign, const Site& site) {
  std::string text;
  std::set<std::string> printed;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (const std::string& tie : LocalTies({.build = site.build, .lab = FolderOf(program)})) {
      if (printed.insert(tie).second) text += sim::Wrapped("warning: " + tie, "");
    }
  }
  return text;
}

std::map<std::string, double> HiddenPointsOf(const Course& course) {
  std::map<std::string, double> hidden;
  for (const CourseStage& stage : course.stages) hidden[stage.name] = stage.hidden_points;
  return hidden;
}

Results WithoutStepChecks(Results results, const Catalog& catalog) {
  std::erase_if(results.tests, [&catalog](const TestResult& it) {
    return std::ranges::count(catalog.step_checks, it.test) > 0;
  });
  return results;
}

// After a step has failed again, the row above has the student's own place.
std::string PlaceOfFailure(const TestOutcome& outcome) {
  const GuidedStep& position = *outcome.position;
  if (!outcome.news.has_passed_before) return PlaceOf(position);
  return absl::StrCat("Step ", position.number, " (", position.title, ")");
}

std::string TaskRows(const TestOutcome& outcome) {
  if (outcome.advice.task.empty()) return outcome.news.rows;
  return absl::StrCat(outcome.news.rows, PlaceOfFailure(outcome), ": your task is this.\n",
                      outcome.advice.task, "\n");
}

std::string EarlierStepRow(const TestOutcome& outcome) {
  const std::optional<GuidedStep>& position = outcome.earlier_step;
  if (!position.has_value() || QuotesWrongLine(outcome.story)) return "";
  return absl::StrCat("Step ", position->number, " of ", position->stage,
                      " fails too, and may be the cause: ", tests::LabCommand(), " test ",
                      position->stage, "\n");
}

// Puts the items side by side, and never breaks a command in two.
std::string RowsOf(const std::vector<std::string>& items) {
  const size_t columns = sim::TerminalColumns().value_or(SIZE_MAX);
  std::string text = items.front();
  for (size_t i = 1, used = text.size(); i < items.size(); ++i) {
    const bool fits = used + 4 + items[i].size() <= columns;
    used = (fits ? used + 4 : 0) + items[i].size();
    absl::StrAppend(&text, fits ? "    " : "\n", items[i]);
  }
  return text + "\n";
}

// A handout always comes from a course, even if it has no course.json.
bool LearnsAlone(const Site& site, const Catalog& catalog) {
  return site.IsFolder() && !catalog.course.exists();
}

// Returns the current stage of a student's folder, unless it is this one.
std::optional<std::string> OtherCurrentStage(const std::string& stage) {
  const std::string& current = RequestOfLauncher().current_stage;
  if (current.empty() || current == stage) return std::nullopt;
  return current;
}

std::string QuestionsRow(const Site& site, const std::string& stage) {
  const std::string page =
      ReadTextFile(InTree(site.root, absl::StrCat("handout/pages/", stage, ".md"))).value_or("");
  const bool has_three = absl::StrContains(page, "\n## Three questions");
  if (!has_three && !absl::StrContains(page, "\n## Questions")) return "";
  return absl::StrCat("Check your understanding with the ", has_three ? "three " : "",
                      "questions on its page: ./lab read ", stage, "\n");
}

std::string AfterStageRow(const Site& site, const Catalog& catalog, const std::string& stage) {
  if (!LearnsAlone(site, catalog)) {
    return absl::StrCat("Next: `./lab submit ", stage, "` packs your work",
                        site.IsFolder() ? ", and `./lab next` adds the next stage" : "", ".\n");
  }
  if (const auto current = OtherCurrentStage(stage))
    return absl::StrCat("Next: `./lab test` goes on with your current stage, ", *current, ".\n");
  // The launcher knows the stages that a student's folder has not received yet.
  const std::string& advice = RequestOfLauncher().after_stage;
  return advice.empty() ? "" : absl::StrCat(advice, "\n");
}

std::string AllPassText(const Site& site, const Catalog& catalog, const std::string& stage) {
  // The launcher compares the folder's tests with its course (tools/install/folder/course_view.py).
  if (const std::string& lacking = RequestOfLauncher().lacking_tests; !lacking.empty()) {
    return absl::StrCat("\n", lacking, "\n");
  }
  return absl::StrCat("\nAll tests pass. Congratulations on stage ", stage, "!\n",
                      QuestionsRow(site, stage), AfterStageRow(site, catalog, stage));
}

std::string BrokenStageText(const std::string& stage, const StoppedRuns& earlier) {
  if (!earlier.stopped_by.has_value())
    return absl::StrCat("\nThe check of the stages before ", stage, " did not finish.\n");
  const Test& test = *earlier.stopped_by;
  const uint64_t seed = earlier.results.seeds.front();
  return absl::StrCat("\nThe tests of ", stage, " pass, but it is done only if ", test.stage,
                      " still passes. ", test.name, " fails with seed ", seed, ".\nNext: run ",
                      tests::LabCommand(), " test ", test.stage,
                      seed == 1 ? "" : absl::StrCat(" --seed ", seed), "\n");
}

}  // namespace

int TestOutcome::ExitCode() const {
  if (const int code = ExitCodeOf(results); code != kPassed) return code;
  if (earlier_stages.stopped_by.has_value()) return kFailed;
  // A test may skip its only seed, which is no failure.
  const int code = ExitCodeOf(earlier_stages.results);
  return code == kFailed ? kPassed : code;
}

bool HasShortOutput(const CampaignOptions& options) {
  return !options.rows && isatty(STDOUT_FILENO) == 1;
}

ScoreSheet ScoresOf(const std::vector<Stage>& whole, const Catalog& catalog,
                    const Results& results) {
  return OwnScoreSheet(whole, catalog.tests, WithoutStepChecks(results, catalog),
                       HiddenPointsOf(catalog.course), catalog.course.countings());
}

// Such as a file that no commit would have. Labs on one Raft have the same remarks about it.
std::string RemarksOfBuild(const Campaign& campaign, const Site& site) {
  constexpr size_t kMostRemarks = 6;
  std::vector<std::string> remarks;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (std::string& remark :
         RemarksOnLastBuild({.build = site.build, .lab = FolderOf(program)})) {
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

void TestOutput::PrintResults() const {
  const Results& results = outcome.results;
  const bool has_failure = outcome.shown() != nullptr;
  if (HasShortOutput(options) && has_failure && results.fault.empty()) {
    if (results.interrupted_by != 0) Print(SummaryText(results));
    Print(LastScreen());
    return;
  }
  Print(Fitted(LongText()));
  if (has_failure && !options.coverage) Print("\n" + LastScreen());
}

void TestOutput::PrintEnd() const {
  if (outcome.shown() == nullptr) {
    Print(TiesText(campaign, site));
  } else if (options.coverage) {
    Print("\n" + LastScreen());
  }
}

std::string TestOutput::LastScreen() const {
  if (!outcome.advice.needs_story) return TaskScreen();
  const std::string& stage = outcome.causes.front().tests.front().test->test.stage;
  const std::string place = outcome.position.has_value() ? PlaceOfFailure(outcome)
                            : stage == kOwnStage         ? ""
                                                         : stage;
  return ScreenText({.results = outcome.results,
                     .sheet = outcome.scores,
                     .causes = outcome.causes,
                     .story = outcome.story,
                     .progress = ProgressRows(),
                     .place = place,
                     .next = WarningRows() + RetestRows() + TiesText(campaign, site),
                     .colour = UseColour()});
}

std::string TestOutput::TaskScreen() const {
  const Run& run = *outcome.shown();
  const std::string warnings = CompilerWarningsIn(run);
  return Fitted(PlainText(absl::StrCat(TaskRows(outcome), "Until then, ", run.test,
                                       " fails: ", FirstSentence(run.message).first, "\n",
                                       warnings.empty() ? "" : "Also found: " + warnings + ".\n",
                                       RetestRows(), TiesText(campaign, site))));
}

std::string TestOutput::ProgressRows() const {
  if (outcome.position.has_value()) return TaskRows(outcome);
  std::string rows = MarkingsText(catalog.course, campaign.tests);
  if (outcome.has_flood) rows += kFloodText;
  if (!outcome.was_cut_short && campaign.own_seeds.empty())
    rows += StoppedTestsText(outcome.results);
  if (!outcome.whole.empty()) return rows + StageRows(outcome.scores);
  // The story already says that the only test fails.
  return campaign.tests.size() == 1 ? rows : rows + SubsetRow(outcome.results, options.failed);
}

std::string TestOutput::WarningRows() const {
  const std::string& program = outcome.causes.front().tests.front().test->test.program;
  const std::vector<std::string> warnings = LocalWarnings({site.build, FolderOf(program)});
  if (warnings.empty()) return "";
  return WarningRowsFor(*outcome.shown(), outcome.story, warnings,
                        FilesOfLab(site.root, catalog.labs, program));
}

std::string TestOutput::RetestRows() const {
  const Cause& cause = outcome.causes.front();
  const Test& test = cause.tests.front().test->test;
  const std::optional<GuidedStep>& position = outcome.position;
  const std::string lab = tests::LabCommand();
  const std::string name = position.has_value()      ? position->stage
                           : test.stage == kOwnStage ? test.name
                                                     : test.stage;
  const bool is_step = position.has_value() && !position->is_whole_stage();
  const bool is_unwritten = is_step && !outcome.advice.needs_story;
  const std::string task =
      is_unwritten ? absl::StrCat("write step ", position->number) : "fix this";
  const std::string retest = RequestOfLauncher().is_watching
                                 ? " and save"
                                 : absl::StrCat(", then run ", lab, " test ", name,
                                                cause.first().isolated ? " --isolated" : "",
                                                position.has_value() ? "" : " --failed");
  std::vector<std::string> commands = {absl::StrCat("Next: ", task, retest),
                                       absl::StrCat("Whole report: ", lab, " report")};
  if (is_step)
    commands.push_back(OtherCurrentStage(name) ? "Hints: ./lab hint " + name : "Hints: ./lab hint");
  return EarlierStepRow(outcome) + RowsOf(commands);
}

std::string TestOutput::LongText() const {
  const Results& results = outcome.results;
  const bool has_failure = outcome.shown() != nullptr;
  const bool is_graded = !LearnsAlone(site, catalog);
  const bool wants_confidence = is_graded || !options.seeds.empty();
  std::string text = CausesText(results, outcome.causes, UseColour()) +
                     WarningsText(results, /*all_notes=*/options.rows) +
                     SummaryText(results, wants_confidence);
  if (!has_failure) text += CompilerWarningsText(campaign, site);
  if (!options.coverage && !options.isolated && CanBeCompared(results))
    text += "To see which lines correlate with the failures, add --coverage to this command.\n";
  if (!has_failure || options.rows) text += CostsText(results, costs);
  // A reader would take the points of a subset for the stage's score, but scripts depend on that line.
  const std::vector<Stage>& scored = isatty(STDOUT_FILENO) == 1 ? outcome.whole : catalog.stages;
  text += PointsText(scored, catalog.tests, WithoutStepChecks(results, catalog),
                     HiddenPointsOf(catalog.course), campaign.countings, is_graded);
  if (has_failure || outcome.was_cut_short) return text;

  text += MarkingsText(catalog.course, campaign.tests);
  if (outcome.whole.empty()) text += "\n" + SubsetRow(results, options.failed);
  return text + NextCommandText();
}

std::string TestOutput::NextCommandText() const {
  if (ExitCodeOf(outcome.results) != kPassed) return "";
  if (outcome.ExitCode() != kPassed)
    return BrokenStageText(outcome.whole.back().name, outcome.earlier_stages);
  const std::string test = tests::LabCommand() + " test";
  const std::string earlier =
      outcome.has_other_failures
          ? absl::StrCat("Other runs failed earlier. To repeat them: ", test, " --failed\n")
          : "";
  if (!outcome.whole.empty())
    return site.IsStudents() ? earlier + AllPassText(site, catalog, outcome.whole.back().name) : "";
  const std::string& stage = campaign.tests.front().stage;
  return absl::StrCat(earlier, "Next: run ", test, stage == kOwnStage ? "" : " " + stage, "\n");
}

}  // namespace runner
