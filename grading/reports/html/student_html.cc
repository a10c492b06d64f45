// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/html/assignments_html.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/html/source_html.h"
#include "grading/reports/html/student.js.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/tables/patterns.h"
#include "grading/tables/text.h"
#include "grading/tables/times.h"
#include "report/text/layout.h"
#include "runner/results/causes.h"
#include "runner/results/deductions.h"
#include "runner/results/report_text.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostOfAReport = 60'000;
constexpr size_t kMostOfTheBuild = 100'000;
constexpr size_t kMostOfANote = 400;

struct Reader {
  bool is_staff() const { return audience == Audience::kStaff; }

  Audience audience = Audience::kStudent;
  StaffCommands commands;
};

std::string Head(const Grade& grade, const Reader& reader, bool has_totals,
                 const Listings& listings) {
  std::string text = absl::StrCat("<header>\n", Element("h1", "dir=\"auto\"", NameOf(grade)), "\n");
  if (reader.is_staff()) {
    text +=
        "<p class=\"soft\">This page is for the staff. The student gets "
        "<a href=\"report.html\">report.html</a>.</p>\n";
  }
  if (!grade.results.fault.empty()) {
    text +=
        Element("p", "", "The framework gave up, which costs no points: " + grade.results.fault);
  } else if (NeedsReview(grade)) {
    const std::string why = reader.is_staff() ? ReviewText(grade, reader.commands)
                                              : absl::StrJoin(ReviewReasons(grade), " ");
    text += Element("p", "dir=\"ltr\"", "This grade is not final. " + why) + "\n";
  }
  return absl::StrCat(text, AssignmentsHtml(grade, listings), has_totals ? SemesterHtml(grade) : "",
                      "</header>\n");
}

// The name of the stage's assignment.
std::string AssignmentOfStage(const Grade& grade, const std::string& stage) {
  for (const AssignmentCell& cell : grade.cells) {
    if (std::ranges::count(cell.parts, stage, &CellPart::stage) > 0) return cell.assignment;
  }
  return stage;
}

std::string TestRow(const TestView& test) {
  const std::string& name = test.score->test;
  const std::string cell =
      test.shown == nullptr || !IsFailure(test.shown->verdict)
          ? XmlEscape(name)
          : Element("a", absl::StrCat("href=\"#", XmlEscape(name), "\""), name);
  const int counted = test.score->tally.passed + test.score->tally.failed;
  return absl::StrCat("<tr><th scope=\"row\">", cell, "<br>", Soft(test.score->title), "</th><td>",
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
  const Stage& about = stage.stage;
  std::string text =
      Element("h2", "", absl::StrCat("Stage ", about.name, ": ", about.title)) + "\n";
  text += SoftParagraph(absl::StrCat(points, "; ", Number(about.percent), "% of lab ", about.lab));
  const Origin* origin = OriginOf(grade, stage.stage.name);
  if (origin != nullptr && origin->handed_in != 0) {
    text += SoftParagraph("Submitted: " + TimeText(origin->handed_in));
  }
  if (origin != nullptr && !origin->commit.empty()) {
    text += SoftParagraph("Commit: " + origin->commit);
  }
  if (const std::string version = FrameworkOf(grade, stage.stage.name); !version.empty()) {
    text += SoftParagraph("Graded by Raftlab " + version);
  }
  const bool ran = std::ranges::any_of(
      stage.tests, [](const TestScore& test) { return test.hidden || test.tally != Tally{}; });
  if (!ran) {
    text += stage.tests.empty() ? "<p>Nothing was submitted.</p>\n" : "<p>No test could run.</p>\n";
    for (const Change& change : stage.changes) {
      text += Element("p", "", change.why + ": " + SignedNumber(change.points)) + "\n";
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
                    "</th><td class=\"n\">", SignedNumber(change.points), "</td></tr>\n");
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
<h2>Grade history</h2>
<div class="scroll" tabindex="0"><table>
<thead><tr><th scope="col">From</th><th scope="col">Stage</th><th scope="col" class="n">Points</th>
<th scope="col">Reason</th><th scope="col">Files that counted</th></tr></thead>
<tbody>
)",
                      rows, "</tbody>\n</table></div>\n</section>\n");
}

// A block of text, with links to the lines that it names in the files of the stage.
std::string Pre(std::string_view text, const Listings& listings, const std::string& stage) {
  if (text.empty()) return "";
  return absl::StrCat("<pre tabindex=\"0\" dir=\"ltr\">", listings.Linked(text, stage), "</pre>\n");
}

// The report without its further events, and without the parts that the page shows above it.
std::string FactsOfReport(const Run& run) {
  using Kind = sim::ReportSection::Kind;
  constexpr Kind kShownElsewhere[] = {Kind::kHeadline,     Kind::kMessage, Kind::kListing,
                                      Kind::kCitation,     Kind::kEvents,  Kind::kVariablesCommand,
                                      Kind::kStateCommand, Kind::kCommand};
  if (run.sections.empty()) return run.report;
  std::string text;
  for (const sim::ReportSection& section : run.sections) {
    if (std::ranges::count(kShownElsewhere, section.kind) == 0)
      text += sim::WholeReportText({section});
  }
  return text;
}

// The facts of a report, and its further events, which are folded.
std::string Report(const Run& run, const Listings& listings, const std::string& stage) {
  const auto pre = [&](const std::string& text) {
    return Pre(CutText(PlainText(text), kMostOfAReport), listings, stage);
  };
  const auto events =
      std::ranges::find(run.sections, sim::ReportSection::Kind::kEvents, &sim::ReportSection::kind);
  if (events == run.sections.end() || events->lines.empty()) return pre(FactsOfReport(run));
  return absl::StrCat(pre(FactsOfReport(run)), "<details><summary>Further events</summary>\n",
                      pre(absl::StrJoin(events->lines, "\n")), "</details>\n");
}

// A grader replays the stored files, in the sandbox. A student replays those in the student's own folder,
// where only a run without isolation has the variables and the quotes of `./lab test`.
std::string ReplayCommand(const Grade& grade, const Run& run, const Reader& reader) {
  if (reader.is_staff())
    return reader.commands.Replay(ReplayLine(run, grade.results.strategy), grade.submission);
  return ReplayLine({.test = run.test, .seed = run.seed, .stop_at = run.stop_at},
                    grade.results.strategy);
}

const TestScore* ScoreOf(const Grade& grade, const std::string& test) {
  for (const StageScore& stage : grade.sheet.stages) {
    const auto score = std::ranges::find(stage.tests, test, &TestScore::test);
    if (score != stage.tests.end()) return &*score;
  }
  return nullptr;
}

StagePolicies StagePoliciesOf(const Grade& grade) {
  StagePolicies countings;
  for (const StageScore& score : grade.sheet.stages) {
    if (!score.tests.empty()) countings.push_back({score.stage.name, score.way});
  }
  return countings;
}

// The stage of the run that the page shows of this cause.
std::string StageOfCause(const Cause& cause) {
  const auto shown = std::ranges::find(cause.tests, &cause.first(), &Cause::In::first);
  return (shown == cause.tests.end() ? cause.tests.front() : *shown).test->test.stage;
}

// The parts of a report whose lines are to blame, or have stopped the program. The lines in its story,
// its facts and its log have merely run.
std::string BlamingParts(const Run& run) {
  using enum sim::ReportSection::Kind;
  const std::set blaming = {kEarlierWarnings, kGraveMisuse, kMisuse, kDetail, kBacktrace};
  std::string text = absl::StrCat(run.place, "\n", run.message, "\n");
  if (run.sections.empty()) return text + run.report;
  for (const sim::ReportSection& section : run.sections) {
    if (blaming.contains(section.kind)) text += sim::WholeReportText({section});
  }
  return text;
}

// Marks the student's lines that the failure blames, and returns a paragraph with their links.
std::string PinFailure(const Run& run, const std::string& stage, const std::string& anchor,
                       Listings* listings) {
  constexpr size_t kMostLinks = 8;
  const std::string facts = BlamingParts(run);
  const LineNote note = {
      "failure", "Failure: " + CutText(PlainText(FirstSentence(run.message).first), kMostOfANote),
      anchor};
  std::vector<std::string> links = listings->Pin(CutText(facts, kMostOfAReport), stage, note);
  links.resize(std::min(links.size(), kMostLinks));
  return links.empty()
             ? ""
             : absl::StrCat("<p class=\"places\">In your code: ", absl::StrJoin(links, ", "),
                            "</p>\n");
}

// The cost in each assignment, out of its 100 points. Its stages and marks have only a share of them.
std::string CostText(const Grade& grade, const Cause& cause) {
  std::vector<std::string> costs;
  for (const AssignmentCell& cell : grade.cells) {
    double weighted = 0, weights = 0;
    for (const CellPart& part : cell.parts) {
      if (part.standing == Standing::kExcused) continue;
      const double weight =
          cell.parts.size() == 1 ? 1 : part.weight;  // it may be outside the course
      const StageScore* const score = StageOf(grade, part.stage);
      weights += weight;
      if (score != nullptr) weighted += weight * PriceOf(cause, *score);
    }
    if (weighted <= 0) continue;
    const MarkedWork* const work = WorkOf(grade, cell.assignment);
    const std::string cost =
        Number(weighted / weights * (work == nullptr ? 100 : PointsOfTests(*work)) / 100);
    costs.push_back(
        absl::StrCat(cost, cost == "1" ? " point" : " points", " in ", cell.assignment));
  }
  return costs.empty() ? "" : "; it costs " + absl::StrJoin(costs, ", ");
}

std::string Mistake(const Grade& grade, const Cause& cause, const Reader& reader,
                    const std::string& anchor, std::set<std::string>* seen, Listings* listings) {
  std::string tests;
  for (const auto& [test, first, runs, losses, stalled] : cause.tests) {
    const TestScore* score = ScoreOf(grade, test->test.name);
    const bool is_new = seen->insert(test->test.name).second;  // the table links to it
    absl::StrAppend(
        &tests, "<li", is_new ? " id=\"" + XmlEscape(test->test.name) + "\"" : "", ">",
        XmlEscape(absl::StrCat(test->test.name, ": ", test->test.title)), "<br>",
        Soft(losses == 0
                 ? absl::StrCat("seen with ", Plural(runs, "seed"), "; the test continued")
                 : HowOften(*test,
                            score == nullptr ? runs : score->tally.passed + score->tally.failed)));
    if (first != &cause.first()) tests += Element("code", "", ReplayCommand(grade, *first, reader));
    tests += "</li>\n";
  }
  const Run& run = cause.first();
  const auto [event, rule] = FirstSentence(run.message);
  const std::string stage = StageOfCause(cause);
  const std::string places = PinFailure(run, stage, anchor, listings);
  return absl::StrCat(
      "<article id=\"", anchor, "\">\n",
      Element("h3", "",
              absl::StrCat(AssignmentOfStage(grade, stage), ": ",
                           CutText(PlainText(event), kMostOfAReport))),
      "\n<p>", Badge(VerdictName(run.verdict)),
      run.rule.id.empty() ? "" : " " + Element("code", "", run.rule.id), " in ",
      Plural(std::ssize(cause.tests), "test"), XmlEscape(CostText(grade, cause)), "</p>\n",
      rule.empty() ? "" : Element("p", "", CutText(PlainText(rule), kMostOfAReport)) + "\n", places,
      "<p class=\"replay\"><span class=\"soft\">replay it:</span> ",
      Element("code", "", ReplayCommand(grade, run, reader)), "</p>\n",
      Report(run, *listings, stage), "<details", cause.tests.size() > 3 ? "" : " open",
      "><summary>Where it was seen</summary>\n<ul>\n", tests, "</ul></details>\n</article>\n");
}

std::string Mistakes(const Grade& grade, const Reader& reader, Listings* listings) {
  const std::vector<Cause> causes = FindCauses(grade.results);
  if (causes.empty()) return "";
  std::string text =
      absl::StrCat("<section>\n<h2>",
                   causes.size() == 1 ? "One mistake" : absl::StrCat(causes.size(), " mistakes"),
                   R"(</h2>
<p class="soft">Each mistake is shown with the lowest seed that exposes it. Add <code>--html run.html</code> to the
replay command to visualize the run. If the replay passes, add <code>--isolated</code>, which runs it as the grader did.</p>
)");
  std::set<std::string> seen;
  for (size_t i = 0; i < causes.size(); ++i) {
    text += Mistake(grade, causes[i], reader, absl::StrCat("mistake-", i + 1), &seen, listings);
  }
  return text + "</section>\n";
}

// Marks the lines that the warnings name, such as both lines of a data race.
void PinWarnings(const TestResult& test, Listings* listings) {
  for (const Run& run : test.runs) {
    for (const std::string& warning : run.warnings) {
      const std::string title =
          CutText(PlainText(warning.substr(0, warning.find('\n'))), kMostOfANote);
      listings->Pin(warning, test.test.stage, {"warning", "Warning: " + title, "warnings"});
    }
  }
}

// The same text with the reader's replay commands, each of which ends a line.
std::string WithCommands(const std::string& text, const Grade& grade, const Reader& reader) {
  if (text.empty() || !reader.is_staff()) return text;
  std::map<std::string, std::string> commands;
  for (const TestResult& test : grade.results.tests) {
    for (const Run& run : test.runs)
      commands[ReplayLine(run, grade.results.strategy) + "\n"] =
          ReplayCommand(grade, run, reader) + "\n";
  }
  // A narrow terminal may have broken a command into rows.
  return absl::StrReplaceAll(ReplaceMatches(R"( \\\n *)", text, " "), commands);
}

// One block for each set of files, because the same number may be another line in other files.
std::string WarningsSection(const Grade& grade, const Reader& reader, Listings* listings) {
  std::map<std::string, Results> by_source;
  for (const TestResult& test : grade.results.tests) {
    PinWarnings(test, listings);
    Results& results = by_source[listings->AddressOfSource(test.test.stage)];
    results.strategy = grade.results.strategy;
    results.tests.push_back(test);
  }
  std::string html;
  for (const auto& [address, results] : by_source) {
    html += Pre(CutText(WithCommands(WarningsText(results), grade, reader), kMostOfAReport),
                *listings, results.tests.front().test.stage);
  }
  return html.empty() ? ""
                      : "<section id=\"warnings\">\n<h2>Warnings</h2>\n" + html + "</section>\n";
}

// A grade has the build of its last stage (subject.h).
std::string BuildSection(const Grade& grade, const std::string& assignment,
                         const std::string& anchor, Listings* listings) {
  const Origin* const origin = LastOrigin(grade);
  const std::string stage = origin == nullptr ? "" : origin->stage;
  const std::string title = assignment.empty() ? "Build" : "Build of " + assignment;
  const std::string text = BuildText(grade, kMostOfTheBuild);
  std::string html = absl::StrCat("<section id=\"", anchor, "\">\n", Element("h2", "", title),
                                  "\n<p>", Badge(grade.build.ok ? "built" : OutcomeOf(grade)), " ",
                                  Number(grade.build.cpu_seconds), " s of CPU</p>\n");
  const std::string error = grade.build.ok ? "" : FirstError(text, /*lines=*/6);
  if (!error.empty()) {
    const std::string first_line = error.substr(0, error.find('\n'));
    listings->Pin(first_line, stage, {"failure", CutText(first_line, kMostOfANote), anchor});
    absl::StrAppend(&html, "<p>The first error:</p>\n", Pre(error, *listings, stage));
  }
  if (!text.empty()) {
    absl::StrAppend(&html, "<details", grade.build.ok || !error.empty() ? "" : " open",
                    "><summary>Build output</summary>\n", Pre(text, *listings, stage),
                    "</details>\n");
  }
  return html + "</section>\n";
}

// Each failed build appears once, even if several assignments have it.
std::string FailedBuilds(const Grade& grade, Listings* listings) {
  std::string html;
  std::vector<BuildOutcome> shown;
  for (const AssignmentCell& cell : grade.cells) {
    for (const CellPart& part : cell.parts) {
      const Grade alone = OnlyStages(grade, {part.stage});
      if (alone.build.ok || !HasHandedIn(alone)) continue;
      if (std::ranges::count(shown, alone.build.output, &BuildOutcome::output) > 0) continue;
      shown.push_back(alone.build);
      html += BuildSection(alone, cell.assignment, "build-" + SafeName(part.stage), listings);
    }
  }
  return html;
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
      Fact("Raft used by the services", RaftText(grade)), Fact("Strategy", grade.results.strategy),
      Fact("Most seeds of a test", absl::StrCat(grade.results.seeds.size())), "</dl>\n");
  if (!grade.files.empty()) {
    text += "<details><summary>Graded files</summary>\n<ul>\n";
    for (const TakenFile& file : grade.files) {
      absl::StrAppend(&text, "<li>", Element("code", "", file.path), " ",
                      Plural(file.bytes, "byte"), "<br>",
                      Element("code", "class=\"soft\"", file.sha256), "</li>\n");
    }
    text += "</ul></details>\n";
  }
  return text + "</section>\n";
}

std::string ReportPage(const Grade& grade, const Reader& reader, bool has_totals,
                       const GradedSource& source, const std::string& marking_aid) {
  Listings listings(grade, source);
  std::string body = Head(grade, reader, has_totals, listings) + "<main>\n" + marking_aid;
  body += FailedBuilds(grade, &listings);
  body += MarksHtml(grade, reader.audience, &listings);
  body += Mistakes(grade, reader, &listings);
  body += SectionHtml("Findings", FindingsHtml(grade.findings, reader.audience));
  for (const StageScore& stage : grade.sheet.stages) body += StageSection(grade, stage);
  body += WarningsSection(grade, reader, &listings);
  if (grade.build.ok) body += BuildSection(grade, "", "build", &listings);
  absl::StrAppend(&body, listings.Html(), History(grade), Provenance(grade),
                  "<section>\n<h2>How points are computed</h2>\n",
                  Element("p", "", PointsPolicy(StagePoliciesOf(grade))),
                  "\n</section>\n</main>\n");
  const std::string script = embedded::student_js + listings.Script();
  return HtmlPage(absl::StrCat("Grade of ", NameOf(grade)), body, script.c_str());
}

}  // namespace

std::string StudentHtml(const StudentView& view, const GradedSource& source) {
  return view.seeds().InWords(
      ReportPage(view.grade(), Reader(), view.is_whole_semester(), source, ""));
}

std::string GraderHtml(const Grade& grade, const GradedSource& source,
                       const std::string& marking_aid, const StaffCommands& commands) {
  return ReportPage(grade, {Audience::kStaff, commands}, /*has_totals=*/true, source, marking_aid);
}

}  // namespace grading
