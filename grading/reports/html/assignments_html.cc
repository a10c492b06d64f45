// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/assignments_html.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/students/owners.h"
#include "grading/tables/times.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

// The cells of one row of the table, as markup.
struct AssignmentRow {
  std::string name;
  std::string due;
  std::string handed_in;
  std::string points;
  std::string weight;
  std::vector<std::string> to_read;

  std::string Html(const char* attributes) const {
    return absl::StrCat("<tr", attributes, "><th scope=\"row\">", name, "</th><td>", due,
                        "</td><td>", handed_in, "</td><td class=\"n\">", points,
                        "</td><td class=\"n\">", weight, "</td><td>", absl::StrJoin(to_read, ", "),
                        "</td></tr>\n");
  }
};

std::string StandingHtml(Standing standing, double points) {
  if (standing == Standing::kPoints) return Number(points) + " of 100";
  const char* look = standing == Standing::kNotMarked ? "class=\"part\"" : "class=\"soft\"";
  if (standing == Standing::kMissing) look = "class=\"fail\"";
  return Element("span", look, StandingName(standing));
}

// Canvas gives no times, but it flags each upload that is late for its own assignment.
bool IsVouchedForByCanvas(const Grade& grade, const Origin& origin) {
  const auto has_both = [&](const AssignmentCell& cell) {
    const std::vector<std::string> stages = StagesOfCell(cell);
    return std::ranges::count(stages, origin.stage) > 0 &&
           std::ranges::count(stages, origin.assignment) > 0;
  };
  return IsFromCanvas(origin.grading.owners) && std::ranges::any_of(grade.cells, has_both);
}

std::string HandedInHtml(const Grade& grade, const std::string& stage) {
  const Origin* const origin = OriginOf(grade, stage);
  if (origin == nullptr) return "";
  std::string late = LatenessOf(grade, stage);
  if (origin->free_days > 0) absl::StrAppend(&late, ", ", Number(origin->free_days), " free");
  if (origin->handed_in == 0 && late.empty() && IsVouchedForByCanvas(grade, *origin))
    return "on time";
  const std::string time = origin->handed_in == 0 ? "time unknown" : TimeText(origin->handed_in);
  return late.empty() ? time : time + Element("small", "class=\"part\"", late);
}

std::string DocumentHtml(const HandedDocument& document, bool is_marked, const Listings& listings) {
  if (document.is_missing())
    return Element("span", "class=\"fail\"", document.file.name + " is missing");
  if (document.counts) return listings.LinkTo(document);
  const std::string when = document.time == 0 ? "" : ", dated " + TimeText(document.time);
  return absl::StrCat(listings.LinkTo(document), " from another submission, which ",
                      is_marked ? "does not count" : "does not count so far", when);
}

std::string AnchorOfMarks(const Grade& grade, const MarkedWork& work) {
  return absl::StrCat("marks-", &work - grade.marked.data());
}

// The row of the whole assignment. It has the dates if all its stages have the same ones.
AssignmentRow RowOfCell(const Grade& grade, const AssignmentCell& cell, const Listings& listings) {
  AssignmentRow row = {.name = XmlEscape(cell.assignment),
                       .points = "<b>" + StandingHtml(cell.standing, cell.points) + "</b>"};
  const Grade alone = OnlyStages(grade, StagesOfCell(cell));
  if (const std::string outcome = OutcomeOf(alone); HasHandedIn(alone) && outcome != "graded")
    absl::StrAppend(&row.points, "<small>", Badge(outcome), "</small>");
  const CellPart& first = cell.parts.front();
  const auto has_same_time = [&](const CellPart& it) {
    return HandedInHtml(grade, it.stage) == HandedInHtml(grade, first.stage);
  };
  if (std::ranges::all_of(cell.parts, has_same_time))
    row.handed_in = HandedInHtml(grade, first.stage);
  double weight = 0;
  int64_t due = 0;
  std::string source;
  for (const CellPart& part : cell.parts) {
    weight += part.weight;
    due = std::max(due, part.due);
    if (const std::string address = listings.AddressOfSource(part.stage); !address.empty())
      source = address;
  }
  row.weight = Number(weight);
  if (due != 0) row.due = TimeText(due);
  if (!source.empty()) row.to_read.push_back(absl::StrCat("<a href=\"", source, "\">source</a>"));
  if (const MarkedWork* const work = WorkOf(grade, cell.assignment)) {
    for (const HandedDocument& document : work->documents)
      row.to_read.push_back(
          DocumentHtml(document, cell.standing != Standing::kNotMarked, listings));
    if (!work->comments.empty()) {
      row.to_read.push_back(Element("a",
                                    absl::StrCat("href=\"#", AnchorOfMarks(grade, *work), "\""),
                                    Plural(std::ssize(work->comments), "comment")));
    }
  }
  return row;
}

// What the assignment's name does not say: its stages, or the title of its one stage.
std::string SubjectOfCell(const AssignmentCell& cell) {
  const std::string stages = absl::StrJoin(StagesOfCell(cell), "+");
  if (stages != cell.assignment) return stages;
  return cell.parts.size() == 1 ? cell.parts.front().title : "";
}

// The assignment, and below it each stage and each mark, unless it is only one stage or still ahead.
std::string RowsOfCell(const Grade& grade, const AssignmentCell& cell, const Listings& listings) {
  AssignmentRow whole = RowOfCell(grade, cell, listings);
  const MarkedWork* const work = WorkOf(grade, cell.assignment);
  const bool has_marks = work != nullptr && !work->marks.empty();
  const auto is_ahead = [](const CellPart& it) { return it.standing == Standing::kNotDue; };
  if (!has_marks && (cell.parts.size() == 1 || std::ranges::all_of(cell.parts, is_ahead))) {
    absl::StrAppend(&whole.name, " ", Soft(SubjectOfCell(cell)));
    return whole.Html("");
  }
  std::string html = whole.Html("");
  const auto counts = [](const CellPart& it) { return it.standing != Standing::kExcused; };
  double weights = 0;
  for (const CellPart& part : cell.parts) weights += counts(part) ? part.weight : 0;
  for (const CellPart& part : cell.parts) {
    AssignmentRow row = {
        .name = XmlEscape(absl::StrCat(part.stage, ": ", part.title)),
        .handed_in = whole.handed_in.empty() ? HandedInHtml(grade, part.stage) : "",
        .points = StandingHtml(part.standing, part.points)};
    if (part.standing == Standing::kPoints && weights > 0) {
      const double most = (has_marks ? PointsOfTests(*work) : 100) * part.weight / weights;
      row.points = absl::StrCat(Soft(Number(part.points) + "% ="), " ",
                                Number(part.points * most / 100), " of ", Number(most));
    }
    html += row.Html(" class=\"sub\"");
  }
  for (const HandMark& mark : has_marks ? work->marks : std::vector<HandMark>()) {
    const std::string text = MarkText(*work, mark);
    html += AssignmentRow{.name = XmlEscape(mark.part),
                          .points = mark.is_marked ? text : Element("span", "class=\"part\"", text)}
                .Html(" class=\"sub\"");
  }
  return html;
}

std::string TotalsHtml(const Grade& grade) {
  std::vector<std::string> labs;
  std::string html;
  for (const LabScore& lab : grade.sheet.labs) {
    if (lab.lab != kWholeCourse) {
      labs.push_back(
          absl::StrCat("Lab ", XmlEscape(lab.lab), ": <b>", Number(lab.percent), "%</b>"));
      continue;
    }
    std::vector<std::string> products;
    double weights = 0;
    for (const Summand& it : SummandsOfTotal(grade)) {
      products.push_back(
          absl::StrCat(Number(it.points), " \u00D7 ", Number(it.weight), " for ", it.assignment));
      weights += it.weight;
    }
    absl::StrAppend(&html, "<p>Course so far: <b>", Number(lab.percent), "</b> = (",
                    XmlEscape(absl::StrJoin(products, " + ")), ") / ", Number(weights), "</p>\n");
  }
  if (labs.empty()) return html;
  return absl::StrCat(html, "<p>", absl::StrJoin(labs, ", "),
                      ". <span class=\"soft\">Each total is a weighted mean. Missing work "
                      "counts as 0. Work that is excused, "
                      "or not yet due, graded or marked, is left out.</span></p>\n");
}

std::string FreeDaysHtml(const Grade& grade) {
  if (grade.free_days == 0) return "";
  std::vector<std::string> uses;
  for (const AssignmentCell& cell : grade.cells) {
    const double days = FreeDaysUsedBy(grade, cell);
    if (days > 0) uses.push_back(absl::StrCat(Number(days), " went to ", cell.assignment));
  }
  const std::string text = absl::StrCat(FreeDaysBalance(grade), uses.empty() ? "" : "; ",
                                        absl::StrJoin(uses, ", "), ".");
  return Element("p", "", text) + "\n";
}

std::string CommentItems(const MarkedWork& work, const std::string& part, const std::string& anchor,
                         Listings* listings) {
  std::string html;
  for (const GraderComment& comment : work.comments) {
    if (comment.part != part) continue;
    const std::string place = listings->Pin(work, comment, anchor);
    absl::StrAppend(&html, "<li>", place, place.empty() ? "" : ": ",
                    Element("span", "class=\"wrap\" dir=\"auto\"", comment.text), "</li>\n");
  }
  return html;
}

std::string MarksOfWork(const MarkedWork& work, const std::string& anchor, Listings* listings) {
  std::string html = ListHtml(CommentItems(work, "", anchor, listings));
  for (const HandedDocument& document : work.documents) {
    if (!document.file.remark.empty())
      html += Element("p", "dir=\"ltr\"", document.file.remark) + "\n";
  }
  for (const HandMark& mark : work.marks) {
    std::string items;
    for (const auto& [why, points] : ReasonsOfMark(work, mark)) {
      absl::StrAppend(&items, "<li><b>", SignedNumber(points), "</b> ", XmlEscape(why), "</li>\n");
    }
    absl::StrAppend(&html, Element("h3", "", absl::StrCat(mark.part, ": ", MarkText(work, mark))),
                    "\n", ListHtml(items + CommentItems(work, mark.part, anchor, listings)));
  }
  return html;
}

}  // namespace

std::string AssignmentsHtml(const Grade& grade, const Listings& listings) {
  if (grade.cells.empty()) return "";
  std::string html = R"(<div class="scroll" tabindex="0"><table id="assignments">
<thead><tr><th scope="col">Assignment</th><th scope="col">Due</th><th scope="col">Submitted</th>
<th scope="col" class="n">Points</th><th scope="col" class="n">Weight</th><th scope="col">Files and comments</th></tr></thead>
<tbody>
)";
  for (const AssignmentCell& cell : grade.cells) html += RowsOfCell(grade, cell, listings);
  return html + "</tbody>\n</table></div>\n";
}

std::string SemesterHtml(const Grade& grade) { return TotalsHtml(grade) + FreeDaysHtml(grade); }

std::string MarksHtml(const Grade& grade, Audience reader, Listings* listings) {
  std::string html;
  for (const MarkedWork& work : grade.marked) {
    const std::string anchor = AnchorOfMarks(grade, work);
    const std::string marks = MarksOfWork(work, anchor, listings);
    if (marks.empty()) continue;
    absl::StrAppend(&html, "<section id=\"", anchor, "\">\n",
                    Element("h2", "", "Marks and comments: " + work.assignment), "\n", marks);
    if (reader == Audience::kStaff) {
      absl::StrAppend(&html, "<p class=\"soft\">For the column \"files\" of your sheet: ",
                      Element("code", "", VersionWord(work)), "</p>\n");
    }
    html += "</section>\n";
  }
  return html;
}

}  // namespace grading
