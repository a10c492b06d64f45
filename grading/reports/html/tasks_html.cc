// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/tasks_html.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/review.h"
#include "grading/tables/text.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// A long list is folded, so that the students stay in sight. `title`, `advice` and `items` are markup.
std::string TaskHtml(const std::string& title, const std::string& advice,
                     const std::vector<std::string>& items, size_t length) {
  constexpr size_t kLongestOpen = 4;
  if (items.empty()) return "";
  return absl::StrCat("<details", length <= kLongestOpen ? " open" : "", "><summary><b>", title,
                      ".</b> ", advice, "</summary>\n<ul>\n<li>",
                      absl::StrJoin(items, "</li>\n<li>"), "</li>\n</ul></details>\n");
}

std::string LooksTask(const ClassGrades& grades, const StaffCommands& commands) {
  std::vector<std::string> items;
  for (const Grade& grade : grades.grades) {
    const std::string review = ReviewText(grade, commands);
    if (review.empty()) continue;
    items.push_back(
        absl::StrCat(LinkToReport(grade), ": ", Element("span", "dir=\"ltr\"", review)));
  }
  return TaskHtml(absl::StrCat(Plural(std::ssize(items), "grade"),
                               items.size() == 1 ? " needs" : " need", " review"),
                  "Fix the cause, or decide.", items, items.size());
}

std::string MarkingTasks(const ClassGrades& grades, const StaffCommands& commands) {
  constexpr size_t kNamesInALine = 8;
  std::string html;
  for (OpenMarking& open : OpenMarkings(grades)) {
    Sort(open.students, {}, [](const Grade* it) { return Folded(NameOf(*it)); });
    std::vector<std::string> links;
    links.reserve(open.students.size());
    for (const Grade* grade : open.students) links.push_back(LinkToReport(*grade));
    html += TaskHtml(XmlEscape(open.Text()),
                     "Fill in the sheets of " + Element("code", "", commands.Export("marks")) + ".",
                     {absl::StrJoin(links, "; ")}, links.size() / kNamesInALine);
  }
  return html;
}

std::string StrangersTask(const ClassGrades& grades) {
  const std::vector<std::string> strangers = SummaryOfClass(grades).strangers;
  if (strangers.empty()) return "";
  return TaskHtml(Plural(std::ssize(strangers), "submission") + " without a student",
                  "The roster's column <code>submission</code> can name them.",
                  {XmlEscape(absl::StrJoin(strangers, ", "))}, 1);
}

std::string ReferenceSection(const ClassGrades& grades, const ReferenceCopies& copies) {
  std::vector<std::string> items;
  for (const Grade& grade : grades.grades) {
    const auto copy = copies.find(grade.submission);
    if (copy == copies.end()) continue;
    items.push_back(absl::StrCat(LinkToReport(grade), ": ",
                                 Element("span", "dir=\"ltr\"", MatchesText(copy->second))));
  }
  if (items.empty()) return "";
  return absl::StrCat(
      "<section id=\"reference\">\n<h2>Matches with the reference solution</h2>\n",
      TaskHtml(Plural(std::ssize(items), "student"),
               "This notice changes no points, and students do not see it.", items, items.size()),
      "</section>\n");
}

// Remarks are not tasks: many stay for the whole semester, and no decision removes them.
std::string RemarksSection(const ClassGrades& grades) {
  if (grades.remarks.empty()) return "";
  std::vector<std::string> items;
  items.reserve(grades.remarks.size());
  for (const std::string& remark : grades.remarks)
    items.push_back(Element("span", "dir=\"ltr\"", remark));
  return absl::StrCat("<section id=\"remarks\">\n<h2>How the input was read</h2>\n",
                      TaskHtml(Plural(std::ssize(items), "remark"), "", items, items.size()),
                      "</section>\n");
}

}  // namespace

std::string TasksHtml(const ClassGrades& grades, const ReferenceCopies& copies,
                      const StaffCommands& commands) {
  const std::string tasks = absl::StrCat(LooksTask(grades, commands),
                                         MarkingTasks(grades, commands), StrangersTask(grades));
  return absl::StrCat(
      "<section id=\"tasks\">\n<h2>To do</h2>\n",
      tasks.empty() ? "<p>Nothing: no grade needs review or manual grading.</p>\n" : tasks,
      "</section>\n", ReferenceSection(grades, copies), RemarksSection(grades));
}

std::string LinkToReport(const Grade& grade) {
  if (!HasReport(grade)) return Element("bdi", "", NameOf(grade));
  return Element("a",
                 absl::StrCat("href=\"submissions/", XmlEscape(grade.submission),
                              "/grader.html\" dir=\"auto\""),
                 NameOf(grade));
}

}  // namespace grading
