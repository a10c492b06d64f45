// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/breakdown.h"
#include "grading/reports/class_stats.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/html/class.js.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/html/tasks_html.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/tables/text.h"
#include "runner/results/causes.h"
#include "runner/seed_plan.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

constexpr size_t kLongestMistake = 400;

enum class Align { kLeft, kRight };

// `first` is the sort order after the first click on the column's header. An address may also name the
// column by one of its `stages`.
std::string Header(const std::string& key, Align align, const char* first = "ascending",
                   const std::string& title = "", const std::vector<std::string>& stages = {}) {
  const std::string aliases = XmlEscape(absl::StrJoin(stages, " "));
  return Element("th",
                 absl::StrCat("scope=\"col\" data-key=\"", XmlEscape(key), "\" data-first=\"",
                              first, "\"", align == Align::kRight ? " class=\"n\"" : "",
                              stages.empty() ? "" : " data-stages=\"" + aliases + "\""),
                 title.empty() ? key : title);
}

std::string Cell(const std::string& sort_by, const std::string& markup, Align align) {
  return absl::StrCat("<td", align == Align::kRight ? " class=\"n\"" : "", " data-v=\"",
                      XmlEscape(sort_by), "\">", markup, "</td>");
}

// The marks of an assignment in a small line, and its missing documents.
std::string MarksLine(const MarkedWork* work) {
  if (work == nullptr) return "";
  std::vector<std::string> marks;
  for (const HandMark& mark : work->marks) {
    marks.push_back(
        absl::StrCat(mark.part, " ", mark.is_marked ? Number(EarnedPoints(*work, mark)) : "?"));
  }
  for (const HandedDocument& document : work->documents) {
    if (document.is_missing()) marks.push_back("no " + document.file.name);
  }
  return marks.empty() ? "" : Element("small", "class=\"soft\"", absl::StrJoin(marks, ", "));
}

// The test scores of the stages, unless the assignment's points say the same.
std::string StagesLine(const AssignmentCell& cell, const MarkedWork* work) {
  if (cell.parts.size() == 1 && (work == nullptr || work->marks.empty())) return "";
  std::vector<std::string> scores;
  for (const CellPart& part : cell.parts) {
    const bool has_points = part.standing == Standing::kPoints;
    scores.push_back(absl::StrCat(part.stage, " ",
                                  has_points ? Number(part.points) : StandingName(part.standing)));
  }
  return Element("small", "class=\"soft\"", absl::StrJoin(scores, ", "));
}

// A coloured mark for each test.
std::string TestsStrip(const Grade& grade, const StageScore& stage) {
  std::string strip = "<span class=\"strip\" aria-hidden=\"true\">";
  for (const TestView& test : TestsOf(grade, stage)) {
    absl::StrAppend(&strip, "<i class=\"", ColourOf(test), "\" title=\"",
                    XmlEscape(absl::StrCat(test.score->test, ": ", test.verdict)), "\"></i>");
  }
  return strip + "</span>";
}

// `grade` has only the cell's assignment.
std::string StatusOfCell(const Grade& grade, const AssignmentCell& cell) {
  if (NeedsReview(grade) && grade.results.fault.empty()) return "needs review";
  if (cell.standing == Standing::kPoints) return HasHandedIn(grade) ? StatusOf(grade) : "graded";
  return grade.results.fault.empty() ? StandingName(cell.standing) : StatusOf(grade);
}

// Marks a score that adjustments.csv has changed or replaced. The tooltip has the rows' comments.
std::string AdjustmentLine(const Breakdown& breakdown) {
  std::string text = "adjusted";
  if (breakdown.scores) text += " from " + PercentText(breakdown.scores->after_penalty);
  const std::string comments = XmlEscape(absl::StrJoin(breakdown.comments, "; "));
  return Element("small", absl::StrCat("class=\"part\" title=\"", comments, "\""), text);
}

// The points and the status of one assignment. Adds the words for the filter to `statuses`.
std::string AssignmentCellHtml(const Grade& whole, const Assignment& assignment,
                               std::set<std::string>* statuses) {
  const Grade grade = OnlyStages(whole, assignment.stages);
  const AssignmentCell cell = CellFor(grade, assignment);
  const MarkedWork* const work = WorkOf(grade, assignment.name);
  const std::string status = StatusOfCell(grade, cell);
  statuses->insert(status);
  const std::optional<double> points = cell.standing == Standing::kMissing ? 0 : PointsOfCell(cell);
  std::string html =
      absl::StrCat(Element("b", "", PercentText(points)), "<small>", Badge(status), "</small>");
  if (!grade.sheet.stages.empty()) html += StagesLine(cell, work);
  html += MarksLine(work);
  std::set<std::string> lateness;
  for (const StageScore& stage : grade.sheet.stages) {
    if (cell.parts.size() == 1) html += TestsStrip(grade, stage);
    lateness.insert(LatenessOf(grade, stage.stage.name));
  }
  lateness.erase("");
  if (!lateness.empty()) html += Element("small", "class=\"part\"", absl::StrJoin(lateness, ", "));
  if (const Breakdown breakdown = BreakdownOf(grade, assignment); breakdown.is_adjusted) {
    html += AdjustmentLine(breakdown);
    statuses->insert("adjusted");
  }
  return Cell(points ? Number(*points) : "", html, Align::kRight);
}

// Notes need no action, so only the student's own page lists them.
std::vector<Finding> ProblemsOf(const Grade& grade) {
  std::vector<Finding> problems = grade.findings;
  std::erase_if(problems,
                [](const Finding& it) { return it.severity == Finding::Severity::kNote; });
  return problems;
}

std::string FindingsCell(const Grade& grade) {
  const std::vector<Finding> problems = ProblemsOf(grade);
  const int64_t errors =
      std::ranges::count(problems, Finding::Severity::kError, &Finding::severity);
  const int64_t warnings = std::ssize(problems) - errors;
  std::vector<std::string> parts;
  if (errors > 0) parts.push_back(Plural(errors, "error"));
  if (warnings > 0) parts.push_back(Plural(warnings, "warning"));
  return Cell(absl::StrCat(errors * 100 + warnings), absl::StrJoin(parts, ", "), Align::kLeft);
}

// The filter searches this text: name, students, failing tests, their verdicts, findings, and
// the given `words`.
std::string FilterText(const Grade& grade, const std::string& who, std::set<std::string> words) {
  if (!StagesThatAre(Standing::kMissing, grade).empty()) words.insert("missing");
  if (!UnmarkedParts(grade).empty()) words.insert(StandingName(Standing::kNotMarked));
  for (const StageScore& stage : grade.sheet.stages) {
    if (!LatenessOf(grade, stage.stage.name).empty()) words.insert("late");
    for (const TestView& test : TestsOf(grade, stage)) {
      if (test.passed()) continue;
      words.insert(test.score->test);
      words.insert(test.verdict);
    }
  }
  for (const Finding& finding : grade.findings) {
    words.insert(finding.kind);
    words.insert(std::string(SeverityName(finding.severity)));
  }
  return Folded(absl::StrCat(grade.submission, " ", who, " ", absl::StrJoin(words, " ")));
}

std::string LinkToStudentsReport(const Grade& grade) {
  if (!HasReport(grade)) return "";
  return absl::StrCat("<small><a href=\"submissions/", XmlEscape(grade.submission),
                      "/report.html\">student's view</a></small>");
}

std::string StudentRow(const std::vector<Assignment>& columns, const Grade& grade) {
  const Student& student = grade.student;
  // Beside the name stands the word that tables and --submission take.
  std::string facts = student.sis_login_id.empty() ? grade.identifier : student.sis_login_id;
  if (facts == NameOf(grade)) facts.clear();
  if (!student.section.empty()) absl::StrAppend(&facts, " (", student.section, ")");
  const std::string who = absl::StrCat(student.student, " ", facts, " ", student.email);
  std::set<std::string> statuses;
  std::string cells;
  for (const Assignment& column : columns) cells += AssignmentCellHtml(grade, column, &statuses);
  std::string row = absl::StrCat(
      "<tr data-text=\"", XmlEscape(FilterText(grade, who, statuses)),
      "\"><th scope=\"row\" data-v=\"", XmlEscape(NameOf(grade)), "\">", LinkToReport(grade),
      facts.empty() ? "" : Element("small", "class=\"soft\"", Trimmed(facts)),
      LinkToStudentsReport(grade), "</th>");
  // The total comes first, because the assignments of a semester are wider than a screen.
  const std::optional<double> total = TotalPercent(grade);
  row += Cell(total ? Number(*total) : "", "<b>" + PercentText(total) + "</b>", Align::kRight);
  return absl::StrCat(row, cells, FindingsCell(grade), "</tr>\n");
}

// Of the students who have points.
std::optional<double> MeanOf(const ClassGrades& grades, const Assignment& column) {
  double sum = 0;
  int count = 0;
  for (const Grade& grade : grades.grades) {
    const std::optional<double> points = PointsOfCell(CellFor(grade, column));
    sum += points.value_or(0);
    count += points ? 1 : 0;
  }
  return count > 0 ? std::optional(sum / count) : std::nullopt;
}

// An assignment without scores or excuses would only push the other columns off the screen.
bool NeedsColumn(const ClassGrades& grades, const Assignment& assignment) {
  if (HasBegun(grades, assignment)) return true;
  return std::ranges::any_of(grades.grades, [&](const Grade& grade) {
    return CellFor(grade, assignment).standing == Standing::kExcused;
  });
}

std::string GradesTable(const ClassGrades& grades) {
  std::vector<Assignment> columns;
  std::vector<std::string> omitted;
  for (const Assignment& assignment : grades.assignments) {
    if (NeedsColumn(grades, assignment)) {
      columns.push_back(assignment);
    } else {
      omitted.push_back(assignment.name);
    }
  }
  std::string text = absl::StrCat(
      R"(<section>
<h2>Students</h2>
<div class="find" hidden><label for="filter">Filter</label>
<input type="search" id="filter" placeholder="a name, a test that fails, a verdict">
<span id="found" class="soft" aria-live="polite"></span></div>
<div class="scroll" tabindex="0"><table id="grades" class="sorts">
<thead><tr>)",
      Header("submission", Align::kLeft, "ascending", "student"),
      Header("total", Align::kRight, "descending"));
  for (const Assignment& column : columns)
    text += Header(column.name, Align::kRight, "descending", "", column.stages);
  absl::StrAppend(&text, Header("findings", Align::kLeft, "descending"),
                  "</tr></thead>\n<tbody>\n");
  std::multimap<std::string, const Grade*> by_name;
  for (const Grade& grade : grades.grades) by_name.emplace(Folded(NameOf(grade)), &grade);
  for (const auto& [name, grade] : by_name) text += StudentRow(columns, *grade);
  text += "</tbody>\n<tfoot><tr><th scope=\"row\">mean, without missing work</th><td></td>";
  for (const Assignment& column : columns) {
    absl::StrAppend(&text, "<td class=\"n\">", PercentText(MeanOf(grades, column)), "</td>");
  }
  text += "<td></td></tr></tfoot>\n</table></div>\n";
  if (!omitted.empty())
    text += SoftParagraph(absl::StrCat("No scores yet: ", absl::StrJoin(omitted, ", "), "."));
  return text + "</section>\n";
}

// `most` is the largest count of all stages, so that one can compare them.
std::string Histogram(const StageStats& stats, int most) {
  std::string bars;
  std::vector<std::string> words;
  for (size_t i = 0; i < stats.buckets.size(); ++i) {
    const int count = stats.buckets[i];
    // The box is 8.5 rem high; the count and the bucket's name take the rest.
    absl::StrAppend(&bars, "<div>", count, "<i style=\"height:", Number(5.6 * count / most),
                    "rem\"></i>", kBucketNames[i], "</div>");
    words.push_back(absl::StrCat(kBucketNames[i], ": ", count));
  }
  std::string facts = absl::StrCat("mean ", Number(stats.mean), ", median ", Number(stats.median),
                                   ", ", Plural(stats.graded, "submission"));
  if (stats.not_graded > 0) absl::StrAppend(&facts, ", ", stats.not_graded, " not graded");
  return absl::StrCat(
      "<div class=\"card\">",
      Element("h3", "style=\"margin-top:0\"", absl::StrCat(stats.stage, ": ", stats.title)),
      Soft(facts), "<div class=\"hist\" role=\"img\" aria-label=\"",
      XmlEscape("submissions by percent: " + absl::StrJoin(words, ", ")), "\">", bars,
      "</div></div>\n");
}

std::string TestRow(const TestStats& stats) {
  const double share = stats.submissions == 0 ? 0 : 100.0 * stats.failing / stats.submissions;
  const double runs =
      stats.runs == 0 ? 0 : 100.0 * stats.failing_runs / static_cast<double>(stats.runs);
  std::vector<std::string> verdicts;
  for (const auto& [verdict, count] : stats.verdicts)
    verdicts.push_back(absl::StrCat(verdict, " ", count));
  const std::string name = XmlEscape(stats.test);
  return absl::StrCat(
      "<tr><th scope=\"row\" data-v=\"", name, "\"><a href=\"grades.html#filter=", name, "\">",
      name, "</a><br>", Soft(stats.title), "</th>",
      Cell(stats.stage, XmlEscape(stats.stage), Align::kLeft),
      Cell(Number(share), absl::StrCat(stats.failing, " of ", stats.submissions, Bar(share)),
           Align::kRight),
      Cell(Number(runs), absl::StrCat(Number(runs), "%"), Align::kRight),
      Cell(absl::StrJoin(verdicts, ", "), XmlEscape(absl::StrJoin(verdicts, ", ")), Align::kLeft),
      "</tr>\n");
}

std::string TestsTable(const ClassGrades& grades) {
  std::string text = absl::StrCat(
      R"(<section>
<h2>Which tests fail most</h2>
<p class="soft">How many submissions failed each test with at least one seed. Click a test to list them.</p>
<div class="scroll" tabindex="0"><table class="sorts">
<thead><tr>)",
      Header("test", Align::kLeft), Header("stage", Align::kLeft),
      Header("submissions failing", Align::kRight, "descending"),
      Header("runs failing", Align::kRight, "descending"), Header("first failures", Align::kLeft),
      "</tr></thead>\n<tbody>\n");
  for (const TestStats& stats : StatsOfTests(grades)) text += TestRow(stats);
  return text + "</tbody>\n</table></div>\n</section>\n";
}

// A mistake, and who made it.
struct Shared {
  std::string key;
  const Run* run = nullptr;  // an example
  std::string stage;
  std::vector<const Grade*> submissions;
};

std::string Mistakes(const ClassGrades& grades) {
  constexpr size_t kMost = 12;
  std::vector<Shared> mistakes;
  for (const Grade& grade : grades.grades) {
    for (const Cause& cause : FindCauses(grade.results, /*by_place=*/false)) {
      auto same = std::ranges::find(mistakes, cause.key, &Shared::key);
      if (same == mistakes.end()) {
        same = mistakes.insert(mistakes.end(), {.key = cause.key, .run = &cause.first()});
        same->stage = cause.tests.front().test->test.stage;
      }
      same->submissions.push_back(&grade);
    }
  }
  if (mistakes.empty()) return "";
  Sort(mistakes, std::greater(), [](const Shared& it) { return it.submissions.size(); });
  std::string text = "<section>\n<h2>What the class gets wrong</h2>\n<ol>\n";
  for (const Shared& it : std::span(mistakes).first(std::min(kMost, mistakes.size()))) {
    const auto [event, rest] = FirstSentence(it.run->message);
    const sim::BrokenRule& broken = it.run->rule;
    const std::string rule =
        broken.id.empty() ? rest : absl::StrCat("Rule ", broken.id, ": ", broken.sentence);
    absl::StrAppend(&text, "<li><b>", Plural(std::ssize(it.submissions), "submission"),
                    "</b>, for example ", LinkToReport(*it.submissions.front()), ": ",
                    XmlEscape(CutText(event, kLongestMistake)), "<br><span class=\"soft\">",
                    XmlEscape(CutText(rule, kLongestMistake)), rule.empty() ? "" : " ", "(stage ",
                    XmlEscape(it.stage), ": handout/pages/", XmlEscape(it.stage),
                    ".md)</span></li>\n");
  }
  text += "</ol>\n";
  if (mistakes.size() > kMost) {
    text += SoftParagraph(Plural(std::ssize(mistakes) - int64_t{kMost}, "rarer mistake") +
                          " not shown.");
  }
  return text + "</section>\n";
}

// Submissions with the same files in a stage. The members of a team have one submission.
std::string Copies(const ClassGrades& grades) {
  std::map<std::pair<std::string, std::string>, std::set<std::string>> by_files;
  for (const Grade& grade : grades.grades) {
    for (const Origin& origin : grade.origins) {
      if (origin.files.empty()) continue;
      by_files[{origin.stage, origin.files}].insert(origin.submission.empty() ? grade.submission
                                                                              : origin.submission);
    }
  }
  std::string text;
  for (const auto& [stage_and_files, submissions] : by_files) {
    if (submissions.size() < 2) continue;
    absl::StrAppend(&text, "<li>", XmlEscape(stage_and_files.first), ": ",
                    XmlEscape(absl::StrJoin(submissions, ", ")), "</li>\n");
  }
  return SectionHtml("Identical submissions", ListHtml(text));
}

std::string Distribution(const ClassGrades& grades) {
  const std::vector<StageStats> all = StatsOfStages(grades);
  int most = 1;
  for (const StageStats& stats : all) {
    most = std::max(most, *std::ranges::max_element(stats.buckets));
  }
  std::string text = "<div class=\"hists\">\n";
  for (const StageStats& stats : all) text += Histogram(stats, most);
  return SectionHtml("Distribution of points", text + "</div>\n");
}

std::string AllFindings(const ClassGrades& grades) {
  std::string text;
  for (const Grade& grade : grades.grades) {
    const std::vector<Finding> problems = ProblemsOf(grade);
    if (problems.empty()) continue;
    absl::StrAppend(&text, Element("h3", "", NameOf(grade)), "\n", FindingsHtml(problems));
  }
  return SectionHtml("Findings", text);
}

std::string ClassSummarySection(const ClassGrades& grades) {
  const ClassSummary summary = SummaryOfClass(grades);
  std::string cards, notes;
  for (const auto& [title, count] : summary.Rows()) {
    absl::StrAppend(&cards, "<div class=\"card\">", Soft(title), "<b>", count, "</b></div>\n");
  }
  for (const std::string& it : ClassSummaryNotes(summary))
    notes += Element("li", "dir=\"ltr\"", it) + "\n";
  return SectionHtml("Summary", "<div class=\"cards\">\n" + cards + "</div>\n" + ListHtml(notes));
}

// A line for each version of Raftlab, with the stages that it has graded.
std::string VersionsText(const ClassGrades& grades) {
  std::map<std::string, std::set<std::string>> stages;  // by version
  for (const Grade& grade : grades.grades) {
    for (const std::string& stage : grades.stages) stages[FrameworkOf(grade, stage)].insert(stage);
  }
  stages.erase("");
  std::string text;
  for (const auto& [version, names] : stages) {
    text += SoftParagraph(absl::StrJoin(names, ", ") + ": graded by Raftlab " + version);
  }
  return text;
}

// "2A: 20 seeds a test, the same for all". Empty if no test of the stage has run.
std::string SeedsText(const ClassGrades& grades, const std::string& stage) {
  std::set<std::vector<uint64_t>> lists;
  for (const Grade& grade : grades.grades) {
    const Origin* origin = OriginOf(grade, stage);
    if (origin != nullptr && !origin->seeds.empty()) lists.insert(origin->seeds);
  }
  if (lists.empty()) return "";
  std::string text = stage + ": the students have different seeds";
  if (lists.size() == 1) {
    const std::vector<uint64_t>& seeds = *lists.begin();
    text = absl::StrCat(stage, ArePlanned(seeds) ? ": up to " : ": ",
                        Plural(std::ssize(seeds), "seed"), " per test, the same for all");
  }
  for (const SeedProof& proof : grades.seed_proofs) {
    if (proof.stage == stage) absl::StrAppend(&text, "; SHA-256 of their key: ", proof.digest);
  }
  return SoftParagraph(text);
}

std::string HowItWasGraded(const ClassGrades& grades) {
  std::string seeds = "Schedules: " + grades.strategy;
  if (std::ranges::count(grades.grades, std::string("reference"), &Grade::raft) > 0) {
    seeds += "; services ran on the reference Raft";
  }
  std::string text = SoftParagraph(seeds) + VersionsText(grades);
  for (const std::string& stage : grades.stages) text += SeedsText(grades, stage);
  return SectionHtml("Graded with", text);
}

// `kind` begins the title.
std::string PageOfClass(const char* kind, const ClassGrades& grades, const std::string& main) {
  const std::string title =
      kind + (grades.course.empty() ? absl::StrJoin(grades.stages, ", ") : grades.course);
  return HtmlPage(title,
                  absl::StrCat("<header>\n", Element("h1", "", title), "\n</header>\n<main>\n",
                               main, "</main>\n"),
                  embedded::class_js);
}

}  // namespace

std::string ClassHtml(const ClassGrades& grades, const ReferenceCopies& copies,
                      const StaffCommands& commands, const std::string& log) {
  const std::string policy = Element("p", "", PointsPolicy(grades.countings)) + "\n";
  const std::string main = absl::StrCat(
      TasksHtml(grades, copies, commands), GradesTable(grades), ClassSummarySection(grades),
      Mistakes(grades), "<p><a href=\"tests.html\">Which tests fail most</a></p>\n",
      Distribution(grades), Copies(grades), AllFindings(grades), HowItWasGraded(grades), log,
      SectionHtml("How points are computed", policy));
  return PageOfClass("Grades: ", grades, main);
}

std::string TestsHtml(const ClassGrades& grades) {
  return PageOfClass("Tests: ", grades, TestsTable(grades));
}

}  // namespace grading
