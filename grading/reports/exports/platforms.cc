// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/platforms.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/lost_points.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "runner/results/causes.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

using Json = nlohmann::ordered_json;

// With at most 100 tests, well under PrairieLearn's limit of 1 MB.
constexpr size_t kMostOfATest = 6'000;
constexpr size_t kMostBuildOutput = 20'000;
constexpr size_t kMostFindingText = 1'000;
constexpr size_t kMostFindings = 50;
constexpr size_t kMostOfAGithubTest = 1'000;
constexpr size_t kMostOfAHint = 300;

std::string Dump(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

std::string TitleOf(const TestScore& score) {
  return score.title.empty() || score.hidden ? score.test
                                             : absl::StrCat(score.test, ": ", score.title);
}

// The report of each rule of conduct. No test's row may have that report.
std::string ConductText(const Grade& grade) {
  std::string text;
  for (const Cause& cause : FindCauses(grade.results)) {
    const Run& run = cause.first();
    if (!run.is_excused) continue;
    const TestView view = {.shown = &run, .replay = ReplayLine(run, grade.results.strategy)};
    absl::StrAppend(&text, "\n", FailureReport(view, kMostOfAGithubTest));
  }
  return text;
}

// The part about the submission as a whole: its state, the findings, the build and the points.
std::string Summary(const Grade& grade, const std::string& points) {
  std::string text;
  const std::string status = OutcomeOf(grade);
  if (status != "graded") absl::StrAppend(&text, "Status: ", status, ".\n");
  if (!grade.results.fault.empty()) {
    absl::StrAppend(&text, "The framework gave up, which costs no points: ",
                    CutText(PlainText(grade.results.fault), kMostFindingText), "\n");
  }
  for (size_t i = 0; i < std::min(grade.findings.size(), kMostFindings); ++i) {
    const Finding& finding = grade.findings[i];
    absl::StrAppend(&text, std::string(SeverityName(finding.severity)), ": ",
                    CutText(PlainText(TextWithCause(finding, grade)), kMostFindingText), "\n");
  }
  for (const StageScore& stage : grade.sheet.stages) text += LateDatesText(grade, stage);
  if (!grade.build.ok) absl::StrAppend(&text, "\n", BuildText(grade, kMostBuildOutput));
  return text + points + CutText(MarksText(grade), kMostBuildOutput) + ConductText(grade);
}

std::string TestText(const TestView& test, size_t most) {
  if (test.shown != nullptr) return FailureReport(test, most);
  if (test.score->hidden) {
    const std::string& rules = test.score->title;
    return absl::StrCat(CutText(rules, most), rules.empty() ? "" : "\n",
                        "These tests are hidden, so their details are not shown.\n");
  }
  if (test.passed()) return absl::StrCat("passed with ", Plural(test.runs, "seed"), "\n");
  return absl::StrCat(test.verdict, "\n");
}

// The verdict and the message of the failure, cut to a short text.
std::string Hint(const TestView& test) {
  if (test.score->hidden && !test.score->title.empty())
    return CutText(test.score->title, kMostOfAHint);
  if (test.shown == nullptr) return test.verdict;
  const std::string message = PlainText(test.shown->message);
  return CutText(absl::StrCat(test.verdict, ": ", message), kMostOfAHint);
}

// Each stage adds 100 points to the maximum, and the percentage is the gradebook's. No value if the submission could not be graded.
std::optional<double> GradescopeScore(const Grade& grade) {
  double sum = 0, weights = 0, plain_sum = 0;
  int stages = 0;
  for (const StageScore& stage : grade.sheet.stages) {
    const std::optional<double> percent = StagePercent(stage);
    if (!percent) continue;
    ++stages;
    plain_sum += *percent;
    for (const CellPart& part : CellFor(grade, LoneStage(stage.stage.name)).parts) {
      sum += *percent * part.weight;
      weights += part.weight;
    }
  }
  if (stages == 0) return std::nullopt;
  // Without a course, the gradebook has a column for each stage, unless a deadline joins them.
  const bool has_weights = std::ranges::count(grade.sheet.labs, kWholeCourse, &LabScore::lab) > 0 ||
                           grade.cells.size() == 1;
  return has_weights && weights > 0 && stages > 1 ? stages * sum / weights : plain_sum;
}

bool HasEveryPoint(const Grade& grade) {
  return !grade.sheet.stages.empty() &&
         std::ranges::all_of(grade.sheet.stages, [](const StageScore& stage) {
           return stage.deductions.empty() &&
                  std::ranges::all_of(stage.tests, [](const TestScore& test) {
                    return test.graded && test.points >= test.weight;
                  });
         });
}

// The sum of the tests' medians.
template <typename Number>
double SumOfMedians(const Grade& grade, Number Run::*field) {
  double sum = 0;
  for (const TestResult& result : grade.results.tests) sum += result.Median(field);
  return sum;
}

// The share of the total that does not wait for a mark, from 0 to 1.
double MarkedShare(const Grade& grade) {
  double marked = 0, all = 0;
  for (const AssignmentCell& cell : grade.cells) {
    marked += SummandOf(cell, WorkOf(grade, cell.assignment)).weight;
    all += SummandOf(cell, nullptr).weight;
  }
  return all > 0 ? marked / all : 1;
}

// The marks and the missing documents of the stage's assignment, for a format without a summary.
std::string MarksOfStage(const Grade& grade, const StageScore& stage) {
  const auto work = std::ranges::find(grade.marked, stage.stage.name, &MarkedWork::stage);
  return work == grade.marked.end() ? "" : CutText(MarksText(*work), kMostOfAGithubTest);
}

// The reasons for lost points that reveal nothing about withheld tests. A deduction or a late penalty
// is a percentage of the stage's total, so it appears without its amount.
std::string PublicLossesText(const Grade& grade, const StageScore& stage) {
  std::string text = stage.stage.name + ": the total is withheld with the hidden tests.\n";
  for (const TestView& test : TestsOf(grade, stage)) {
    const TestScore& it = *test.score;
    if (it.hidden || it.points >= it.weight) continue;
    absl::StrAppend(&text, "  ", it.test, " (", test.verdict, "): ", Number(it.points - it.weight),
                    "\n");
  }
  for (const Cause& cause : FindCauses(grade.results)) {  // these lack the runs of hidden tests
    if (std::ranges::count(stage.deductions, cause.key, &Deduction::cause) == 0) continue;
    absl::StrAppend(&text, "  a deduction for ", cause.name(), "\n");
  }
  const std::string lateness = LatenessOf(grade, stage.stage.name);
  if (!lateness.empty()) absl::StrAppend(&text, "  ", lateness, "\n");
  return PlainText(text);
}

Json GradescopeTest(const TestView& test, const StageScore& stage, const std::string& number,
                    const GradescopeOptions& options) {
  Json json = {{"name", TitleOf(*test.score)}, {"number", number}};
  // A test without a score is for information only. Open points are not earned yet.
  if (stage.possible > 0) {
    json["score"] = test.score->points;
    json["max_score"] = test.score->weight;
    json["status"] = test.score->points >= test.score->weight ? "passed" : "failed";
  }
  json["output"] = TestText(test, kMostOfATest);
  json["output_format"] = "text";
  json["tags"] = {stage.stage.name, test.verdict};
  json["visibility"] = test.score->hidden ? options.visibility : "visible";
  json["extra_data"] = {{"verdict", test.verdict}, {"replay", test.replay}};
  return json;
}

Json GithubTest(const std::string& name, const char* status, double score,
                const std::string& message, const std::string& command) {
  return {{"name", name},         {"status", status}, {"score", score}, {"message", message},
          {"test_code", command}, {"filename", ""},   {"line_no", 0},   {"duration", 0}};
}

Json GithubStage(const Grade& grade, const StageScore& stage, const std::string& note) {
  Json tests = Json::array();
  const std::string causes = CausesOfLossText(grade, stage);
  if (!grade.build.ok) {
    const std::string message = causes + BuildText(grade, kMostBuildOutput);
    tests.push_back(GithubTest("build", "error", 0, message, "./lab test"));
  }
  for (const TestView& test : TestsOf(grade, stage)) {
    if (!grade.build.ok) break;
    const bool passed = test.score->points >= test.score->weight;
    tests.push_back(GithubTest(TitleOf(*test.score), passed ? "pass" : "fail", test.score->points,
                               passed ? "" : TestText(test, kMostOfAGithubTest),
                               absl::StrCat("./lab test ", test.score->test)));
  }
  // The reporter adds the scores of the tests, so each change of points is a test too.
  for (const Change& change : ChangesOf(stage)) {
    tests.push_back(GithubTest(PlainText(change.why), "pass", change.points, "", ""));
  }
  const bool has_test_rows = grade.build.ok && !stage.tests.empty();
  if (has_test_rows && !causes.empty()) tests.push_back(GithubTest(causes, "pass", 0, "", ""));
  if (const std::string marks = MarksOfStage(grade, stage); !marks.empty()) {
    tests.push_back(GithubTest(marks, "pass", 0, "", ""));
  }
  if (has_test_rows && !note.empty()) tests.push_back(GithubTest(note, "pass", 0, "", ""));
  double sum = 0;
  for (const Json& test : tests) sum += test["score"].get<double>();
  if (sum < 0) tests.push_back(GithubTest("a stage has at least 0 points", "pass", -sum, "", ""));
  const auto passed = [](const Json& test) { return test["status"] == "pass"; };
  const char* status = !tests.empty() && std::ranges::all_of(tests, passed) ? "pass" : "fail";
  return {{"version", 1},
          {"status", grade.build.ok && stage.possible > 0 ? status : "error"},
          {"max_score", stage.possible > 0 ? 100 : 0},
          {"tests", tests}};
}

}  // namespace

bool IsGradescopeVisibility(const std::string& visibility) {
  const auto known = {"hidden", "after_due_date", "after_published", "visible"};
  return std::ranges::count(known, visibility) > 0;
}

std::string GradescopeResults(const StudentView& view, const GradescopeOptions& options) {
  const Grade grade = WithMarksInStages(view.grade());
  Json tests = Json::array();
  std::string visible_points;
  for (size_t i = 0; i < grade.sheet.stages.size(); ++i) {
    const StageScore& stage = grade.sheet.stages[i];
    const std::vector<TestView> views = TestsOf(grade, stage);
    std::optional<size_t> withheld;
    for (size_t k = 0; k < views.size(); ++k) {
      tests.push_back(GradescopeTest(views[k], stage, absl::StrCat(i + 1, ".", k + 1), options));
      if (views[k].shown != nullptr && !SeedMask::IsStandIn(views[k].shown->seed))
        tests.back()["extra_data"]["seed"] = views[k].shown->seed;
      if (tests.back()["visibility"] != "visible") withheld = tests.size() - 1;
    }
    // The stage's total would reveal the points of a withheld test, so it appears with that test.
    if (withheld) {
      tests[*withheld]["output"].get_ref<std::string&>() += LostPointsText(grade, stage);
      visible_points += PublicLossesText(grade, stage);
    } else {
      visible_points += LostPointsText(grade, stage);
    }
  }
  Json json = Json::object();
  if (const auto score = GradescopeScore(grade)) json["score"] = *score;
  json.update(
      {{"execution_time", grade.results.real_seconds},
       {"output", Summary(grade, visible_points)},
       {"output_format", "text"},
       {"test_output_format", "text"},
       {"test_name_format", "text"},
       {"visibility", "visible"},
       {"stdout_visibility", "hidden"},
       {"extra_data", {{"digest", grade.digest}, {"framework", PlainText(grade.framework)}}},
       {"tests", tests}});
  // A place on the leaderboard must not reveal the result of a withheld test.
  const auto is_withheld = [](const Json& test) { return test["visibility"] != "visible"; };
  const auto looks_passed = [&](const Json& test) {
    return is_withheld(test) || test.value("status", "") == "passed";
  };
  const bool is_ranked = std::ranges::any_of(tests, is_withheld)
                             ? std::ranges::all_of(tests, looks_passed)
                             : HasEveryPoint(grade);
  if (options.leaderboard && is_ranked) {
    json["leaderboard"] = {
        {{"name", "RPCs"}, {"value", SumOfMedians(grade, &Run::rpcs)}, {"order", "asc"}},
        {{"name", "bytes"}, {"value", SumOfMedians(grade, &Run::bytes)}, {"order", "asc"}}};
  }
  return view.seeds().InWords(Dump(json, 1)) + "\n";
}

std::string GithubClassroomOutputs(const StudentView& view) {
  const Grade grade = WithMarksInStages(view.grade());
  std::string text;
  for (const StageScore& stage : grade.sheet.stages) {
    const std::string json = Dump(GithubStage(grade, stage, view.seeds().note()), -1);
    absl::StrAppend(&text, "stage", stage.stage.name, "=",
                    absl::Base64Escape(view.seeds().InWords(json)), "\n");
  }
  return text;
}

absl::StatusOr<std::string> Classroom50Result(const StudentView& view, std::string_view earlier) {
  const Grade grade = WithMarksInStages(view.grade());
  const Json known = Json::parse(earlier, nullptr, /*allow_exceptions=*/false);
  Json json = {{"schema", "classroom50/result/v1"}};
  for (const char* key : {"classroom", "assignment", "assignment_type", "owner", "submission",
                          "commit", "release", "review", "datetime"}) {
    if (known.contains(key) && known[key].is_string()) json[key] = known[key];
  }
  if (!json.contains("classroom") || !json.contains("submission")) {
    return absl::InvalidArgumentError(
        absl::StrCat(grade.source,
                     " has no result.json of Classroom 50, which names the assignment: "
                     "download it with `gh teacher download`."));
  }
  // Scores are whole numbers up to the maximum, so each stage is one test.
  Json tests = Json::array();
  int64_t sum = 0;
  for (const StageScore& stage : grade.sheet.stages) {
    if (stage.possible == 0) continue;
    const int64_t score = std::llround(std::min(100.0, stage.points));
    sum += score;
    std::string name = absl::StrCat(stage.stage.name, ": ", stage.stage.title);
    // The name is the only text that the format has.
    std::string details = CausesOfLossText(grade, stage);
    if (stage.points < 100) details += LostPointsText(grade, stage);
    details += MarksOfStage(grade, stage);
    if (!details.empty()) name += "\n" + details;
    tests.push_back(
        {{"test-name", name}, {"passed", score == 100}, {"score", score}, {"max-score", 100}});
  }
  json.update({{"score", sum}, {"max-score", 100 * tests.size()}, {"tests", tests}});
  return view.seeds().InWords(Dump(json, 1)) + "\n";
}

std::string AutolabOutput(const StudentView& view) {
  const Grade grade = WithMarksInStages(view.grade());
  std::string text = Summary(grade, LostPointsText(grade));
  Json scores = Json::object();
  Json board = Json::array();
  Json checks = {{"_presentation", "semantic"}, {"stages", {"Build"}}};
  checks["Build"]["compile"]["passed"] = grade.build.ok;
  for (const StageScore& stage : grade.sheet.stages) {
    const std::optional<double> percent = StagePercent(stage);
    if (percent) scores[stage.stage.name] = *percent;
    board.push_back(percent ? Json(*percent) : Json("-"));
    checks["stages"].push_back(stage.stage.name);
    checks[stage.stage.name] = Json::object();
    for (const TestView& test : TestsOf(grade, stage)) {
      Json& check = checks[stage.stage.name][test.score->test];
      check["passed"] = test.passed();
      if (!test.passed()) check["hint"] = Hint(test);
      if (test.shown != nullptr) {
        absl::StrAppend(&text, "\n==== ", TitleOf(*test.score), " ====\n",
                        TestText(test, kMostOfATest));
      }
    }
  }
  const Json last = {{"scores", scores}, {"scoreboard", board}};
  return view.seeds().InWords(
      absl::StrCat(text, "\n", Dump(checks, -1), "\n", Dump(last, -1), "\n"));
}

std::string PrairieLearnResults(const StudentView& view) {
  const Grade grade = WithMarksInStages(view.grade());
  Json tests = Json::array();
  for (const StageScore& stage : grade.sheet.stages) {
    for (const TestView& test : TestsOf(grade, stage)) {
      if (stage.possible <= 0) continue;
      tests.push_back({{"name", test.score->test},
                       {"description", test.score->title},
                       {"points", test.score->points},
                       {"max_points", test.score->weight},
                       {"message", Hint(test)},
                       {"output", TestText(test, kMostOfATest)}});
    }
  }
  const std::optional<double> total = TotalPercent(grade);
  Json json = {{"gradable", grade.build.ok && total.has_value()},
               {"score", std::min(1.0, MarkedShare(grade) * total.value_or(0) / 100)},
               {"message", OutcomeOf(grade)},
               {"output", Summary(grade, LostPointsText(grade))},
               {"tests", tests}};
  if (!grade.build.ok) json["format_errors"] = Json::array({json["output"]});
  return view.seeds().InWords(Dump(json, 1)) + "\n";
}

}  // namespace grading
