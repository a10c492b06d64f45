// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/html_page.h"
#include "grading/reports/html_reports.h"
#include "grading/reports/student.js.h"
#include "grading/tables/times.h"
#include "runner/results/causes.h"
#include "runner/results/deductions.h"
#include "runner/results/report_text.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostOfAReport = 60'000;
constexpr size_t kMostOfTheBuild = 100'000;

std::string StandingText(Standing standing, double points) {
  return standing == Standing::kPoints ? Number(points) + " of 100" : StandingName(standing);
}

// A card for each assignment that the student has reached, and for each of its stages.
std::string CardsOfCells(const Grade& grade) {
  std::string text;
  for (const AssignmentCell& cell : grade.cells) {
    const auto is_ahead = [](const CellPart& it) { return it.standing == Standing::kNotDue; };
    if (std::ranges::all_of(cell.parts, is_ahead)) continue;
    if (cell.assignment != cell.parts.front().stage) {
      text += Card(cell.assignment, StandingText(cell.standing, cell.points));
    }
    for (const CellPart& part : cell.parts) {
      text += Card(part.stage, StandingText(part.standing, part.points));
    }
  }
  return text;
}

std::string Head(const Grade& grade) {
  std::string text = absl::StrCat("<header>\n", Element("h1", "dir=\"auto\"", NameOf(grade)),
                                  "\n<p>", Badge(StatusOf(grade)), "</p>\n");
  if (!grade.results.fault.empty()) {
    text +=
        Element("p", "", "The framework gave up, which costs no points: " + grade.results.fault);
  } else if (NeedsALook(grade)) {
    text += Element("p", "dir=\"ltr\"",
                    "This grade is not final. " + absl::StrJoin(ReasonsToLook(grade), " ")) +
            "\n";
  }
  text += "<div class=\"cards\">\n";
  for (const LabScore& lab : grade.sheet.labs) {
    text += lab.lab == kWholeCourse ? Card("Course so far", Number(lab.percent))
                                    : Card("Lab " + lab.lab, Number(lab.percent) + "%");
  }
  absl::StrAppend(&text, CardsOfCells(grade), "</div>\n");
  if (const auto ahead = StagesThatAre(Standing::kNotDue, grade); !ahead.empty()) {
    text += Element("p", "class=\"soft\"", "Not yet due: " + absl::StrJoin(ahead, ", ")) + "\n";
  }
  return text + "</header>\n";
}

std::string TestRow(const TestView& test) {
  const std::string& name = test.score->test;
  const std::string cell =
      test.shown == nullptr || !IsFailure(test.shown->verdict)
          ? XmlEscape(name)
          : Element("a", absl::StrCat("href=\"#", XmlEscape(name), "\""), name);
  const int counted = test.score->tally.passed + test.score->tally.failed;
  return absl::StrCat("<tr><th scope=\"row\">", cell, "<br>",
                      Element("span", "class=\"soft\"", test.score->title), "</th><td>",
                      Badge(test.verdict), "</td><td class=\"n\">",
                      counted > 0 ? absl::StrCat(test.score->tally.passed, " of ", counted,
                                                 Bar(100.0 * test.score->tally.passed / counted))
                                  : "\u2013",
                      "</td><td class=\"n\">", PointsText(*test.score), "</td></tr>\n");
}

std::string StageSection(const Grade& grade, const StageScore& stage) {
  const std::string points = stage.possible > 0 ? absl::StrCat(Number(stage.points), " of ",
                                                               Number(stage.possible), " points")
                                                : "Not graded";
  std::string text = absl::StrCat(
      Element("h2", "", absl::StrCat("Stage ", stage.stage.name, ": ", stage.stage.title)), "\n",
      Element(
          "p", "class=\"soft\"",
          absl::StrCat(points, "; ", Number(stage.stage.percent), "% of lab ", stage.stage.lab)),
      "\n");
  const Origin* origin = OriginOf(grade, stage.stage.name);
  if (origin != nullptr && origin->handed_in != 0) {
    text += Element("p", "class=\"soft\"", "Handed in: " + TimeText(origin->handed_in)) + "\n";
  }
  if (origin != nullptr && !origin->commit.empty()) {
    text += Element("p", "class=\"soft\"", "Commit: " + origin->commit) + "\n";
  }
  if (const std::string version = FrameworkOf(grade, stage.stage.name); !version.empty()) {
    text += Element("p", "class=\"soft\"", "Graded by Raftlab " + version) + "\n";
  }
  const bool ran = std::ranges::any_of(
      stage.tests, [](const TestScore& test) { return test.hidden || test.tally != Tally{}; });
  if (!ran) {
    text += stage.tests.empty() ? "<p>Nothing was handed in.</p>\n" : "<p>No test could run.</p>\n";
    for (const Change& change : stage.changes) {
      text += Element("p", "",
                      absl::StrCat(change.why, ": ", change.points > 0 ? "+" : "",
                                   Number(change.points))) +
              "\n";
    }
    return text;
  }
  text += R"(<div class="scroll" tabindex="0"><table>
<thead><tr><th scope="col">Test</th><th scope="col">Verdict</th><th scope="col" class="n">Seeds
passed</th><th scope="col" class="n">Points</th></tr></thead>
<tbody>
)";
  for (const TestView& test : TestsOf(grade, stage)) text += TestRow(test);
  for (const Change& change : ChangesOf(stage)) {
    absl::StrAppend(&text, "<tr><th scope=\"row\" colspan=\"3\">", XmlEscape(change.why),
                    "</th><td class=\"n\">", change.points > 0 ? "+" : "", Number(change.points),
                    "</td></tr>\n");
  }
  return text + "</tbody>\n</table></div>\n";
}

// The points over time, and the files that counted.
std::string History(const Grade& grade) {
  std::string rows;
  for (const Past& past : grade.history) {
    absl::StrAppend(&rows, "<tr><td>", TimeText(past.time), "</td><td>", XmlEscape(past.stage),
                    "</td><td class=\"n\">", Number(past.points), "</td><td>", XmlEscape(past.why),
                    "</td><td>", XmlEscape(past.submission), " ",
                    Element("code", "", past.files.substr(0, 12)), "</td></tr>\n");
  }
  if (rows.empty()) return "";
  return absl::StrCat(R"(<section>
<h2>History of the points</h2>
<div class="scroll" tabindex="0"><table>
<thead><tr><th scope="col">From</th><th scope="col">Stage</th><th scope="col" class="n">Points</th>
<th scope="col">Reason</th><th scope="col">Files that counted</th></tr></thead>
<tbody>
)",
                      rows, "</tbody>\n</table></div>\n</section>\n");
}

std::string Pre(std::string_view text) {
  return text.empty() ? "" : Element("pre", "tabindex=\"0\" dir=\"ltr\"", text) + "\n";
}

// The report without its beginning. The page already has the message.
std::string_view AfterMessage(std::string_view report, std::string_view message) {
  const auto is_letter = [](unsigned char c) { return absl::ascii_isalnum(c) || c >= 0x80; };
  size_t i = report.find('\n');
  for (const char c : message) {  // the report has other spaces and marks between sentences
    if (!is_letter(c)) continue;
    while (i < report.size() && !is_letter(report[i])) ++i;
    if (i >= report.size() || absl::ascii_tolower(report[i++]) != absl::ascii_tolower(c))
      return report;
  }
  const size_t next = report.find('\n', i);
  return next == report.npos ? "" : report.substr(next + 1);
}

// The facts of a report, and its log with the last events first. Most of the log is folded.
std::string Report(const Run& run) {
  constexpr std::string_view kLog = "  the events before it:\n";
  constexpr size_t kShown = 12;  // lines
  const std::string_view report = run.report;
  const size_t log = report.find(kLog);
  if (log == report.npos) return Pre(CutText(PlainText(run.report), kMostOfAReport));
  std::vector<std::string> lines = absl::StrSplit(
      CutText(PlainText(std::string(report.substr(log + kLog.size()))), kMostOfAReport), '\n');
  std::erase_if(lines, [](const std::string& line) {
    return line.empty() || line.starts_with("  replay: ");
  });
  for (std::string& line : lines) line = std::string(absl::StripPrefix(line, "    "));
  std::ranges::reverse(lines);
  const auto shown = lines.begin() + static_cast<ptrdiff_t>(std::min(kShown, lines.size()));
  std::string text =
      absl::StrCat(Pre(PlainText(std::string(AfterMessage(report.substr(0, log), run.message)))),
                   "<p class=\"soft\">The last events, the newest first:</p>\n",
                   Pre(absl::StrJoin(lines.begin(), shown, "\n")));
  if (shown == lines.end()) return text;
  return absl::StrCat(text, "<details><summary>", Plural(lines.end() - shown, "earlier event"),
                      "</summary>\n", Pre(absl::StrJoin(shown, lines.end(), "\n")), "</details>\n");
}

std::string ReplayLines(const Grade& grade, const Run& run) {
  const std::string replay = ReplayLine(run, grade.results.strategy);
  return absl::StrCat("<p class=\"replay\"><span class=\"soft\">replay it:</span> ",
                      Element("code", "", replay),
                      "</p>\n<p class=\"replay\"><span class=\"soft\">for graders:</span> ",
                      Element("code", "",
                              absl::StrCat(absl::StripSuffix(replay, " --isolated"),
                                           " --submission grades/submissions/", grade.submission)),
                      "</p>\n");
}

const TestScore* ScoreOf(const Grade& grade, const std::string& test) {
  for (const StageScore& stage : grade.sheet.stages) {
    const auto score = std::ranges::find(stage.tests, test, &TestScore::test);
    if (score != stage.tests.end()) return &*score;
  }
  return nullptr;
}

Countings CountingsOf(const Grade& grade) {
  Countings countings;
  for (const StageScore& score : grade.sheet.stages) {
    if (!score.tests.empty()) countings.push_back({score.stage.name, score.way});
  }
  return countings;
}

std::string Mistake(const Grade& grade, const Cause& cause, std::set<std::string>* seen) {
  double cost = 0;
  std::vector<std::string> costs;
  for (const StageScore& stage : grade.sheet.stages) {
    const double price = PriceOf(cause, stage);
    cost += price;
    if (price > 0) costs.push_back(absl::StrCat(Number(price), " in ", stage.stage.name));
  }
  std::string tests;
  for (const auto& [test, first, runs, losses, stalled] : cause.tests) {
    const TestScore* score = ScoreOf(grade, test->test.name);
    const bool is_new = seen->insert(test->test.name).second;  // the table links to it
    absl::StrAppend(
        &tests, "<li", is_new ? " id=\"" + XmlEscape(test->test.name) + "\"" : "", ">",
        XmlEscape(absl::StrCat(test->test.name, ": ", test->test.title)), "<br>",
        Element("span", "class=\"soft\"",
                losses == 0 ? absl::StrCat("seen with ", Plural(runs, "seed"), "; the test went on")
                            : HowOften(*test, score == nullptr
                                                  ? runs
                                                  : score->tally.passed + score->tally.failed)));
    if (first != &cause.first())
      tests += Element("code", "", ReplayLine(*first, grade.results.strategy));
    tests += "</li>\n";
  }
  const Run& run = cause.first();
  const auto [event, rule] = FirstSentence(run.message);
  return absl::StrCat(
      "<article>\n", Element("h3", "", CutText(PlainText(event), kMostOfAReport)), "\n<p>",
      Badge(VerdictName(run.verdict)),
      run.rule.id.empty() ? "" : " " + Element("code", "", run.rule.id), " in ",
      Plural(static_cast<int64_t>(cause.tests.size()), "test"),
      cost > 0 ? absl::StrCat("; it costs ", Number(cost), cost == 1 ? " point" : " points") : "",
      costs.size() > 1 ? absl::StrCat(" (", absl::StrJoin(costs, ", "), ")") : "", "</p>\n",
      rule.empty() ? "" : Element("p", "", CutText(PlainText(rule), kMostOfAReport)) + "\n",
      ReplayLines(grade, run), Report(run), "<details", cause.tests.size() > 3 ? "" : " open",
      "><summary>Where it was seen</summary>\n<ul>\n", tests, "</ul></details>\n</article>\n");
}

std::string Mistakes(const Grade& grade) {
  const std::vector<Cause> causes = FindCauses(grade.results);
  if (causes.empty()) return "";
  std::string text =
      absl::StrCat("<section>\n<h2>",
                   causes.size() == 1 ? "One mistake" : absl::StrCat(causes.size(), " mistakes"),
                   R"(</h2>
<p class="soft">Each has the run with the lowest seed that shows the mistake. With <code>--html run.html</code> at its end, the
replay line draws a picture of the run.</p>
)");
  std::set<std::string> seen;
  for (const Cause& cause : causes) text += Mistake(grade, cause, &seen);
  return text + "</section>\n";
}

// The compiler's first error, with the lines that show the place.
std::string FirstError(const std::string& output) {
  constexpr int kLines = 6;
  const size_t error = output.find("error: ");
  if (error == output.npos) return "";
  const size_t begin = output.rfind('\n', error) + 1;  // npos + 1 is 0
  size_t end = begin;
  for (int i = 0; i < kLines && end != output.npos; ++i) end = output.find('\n', end + 1);
  return output.substr(begin, end - begin);
}

std::string BuildSection(const Grade& grade) {
  const std::string text = BuildText(grade, kMostOfTheBuild);
  std::string html = absl::StrCat("<section>\n<h2>Build</h2>\n<p>",
                                  Badge(grade.build.ok ? "built" : OutcomeOf(grade)), " ",
                                  Number(grade.build.cpu_seconds), " s of CPU</p>\n");
  const std::string error = grade.build.ok ? "" : FirstError(text);
  if (!error.empty()) absl::StrAppend(&html, "<p>The first error:</p>\n", Pre(error));
  if (!text.empty()) {
    absl::StrAppend(&html, "<details", grade.build.ok || !error.empty() ? "" : " open",
                    "><summary>The build's output</summary>\n", Pre(text), "</details>\n");
  }
  return html + "</section>\n";
}

std::string Fact(std::string_view name, std::string_view value) {
  return value.empty() ? "" : Element("dt", "", name) + Element("dd", "", value) + "\n";
}

std::string_view RaftText(const Grade& grade) {
  if (grade.raft.empty()) return "";
  return grade.raft == "reference" ? "the reference's" : "the submission's own";
}

std::string Provenance(const Grade& grade) {
  std::string text = absl::StrCat(
      "<section>\n<h2>Graded with</h2>\n<dl>\n", Fact("Submission", grade.submission),
      Fact("SHA-256 of the files", grade.digest), Fact("Compiler", grade.compiler),
      Fact("Raft below services", RaftText(grade)), Fact("Strategy", grade.results.strategy),
      Fact("Seeds of each test", absl::StrCat(grade.results.seeds.size())), "</dl>\n");
  if (!grade.files.empty()) {
    text += "<details><summary>Files taken</summary>\n<ul>\n";
    for (const TakenFile& file : grade.files) {
      absl::StrAppend(&text, "<li>", Element("code", "", file.path), " ",
                      Plural(file.bytes, "byte"), "<br>",
                      Element("code", "class=\"soft\"", file.sha256), "</li>\n");
    }
    text += "</ul></details>\n";
  }
  return text + "</section>\n";
}

}  // namespace

std::string StudentHtml(const Grade& whole) {
  const Grade grade = ForStudents(whole);
  std::string body = Head(grade) + "<main>\n";
  if (!grade.build.ok && HasHandedIn(grade)) body += BuildSection(grade);
  body += Mistakes(grade);
  if (!grade.findings.empty()) {
    absl::StrAppend(&body, "<section>\n<h2>Findings</h2>\n", FindingsHtml(grade.findings),
                    "</section>\n");
  }
  for (const StageScore& stage : grade.sheet.stages) body += StageSection(grade, stage);
  const std::string warnings = WarningsText(grade.results);
  if (!warnings.empty()) {
    absl::StrAppend(&body, "<section>\n<h2>Warnings</h2>\n",
                    Element("pre", "tabindex=\"0\" dir=\"ltr\"", CutText(warnings, kMostOfAReport)),
                    "</section>\n");
  }
  if (grade.build.ok) body += BuildSection(grade);
  absl::StrAppend(&body, History(grade), Provenance(grade),
                  "<section>\n<h2>How points are computed</h2>\n",
                  Element("p", "", PointsPolicy(CountingsOf(grade))), "\n</section>\n</main>\n");
  return HtmlPage(absl::StrCat("Grade of ", NameOf(grade)), body, embedded::student_js);
}

}  // namespace grading
