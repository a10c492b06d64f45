// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/marks/marking_aid.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/html/markdown.h"
#include "grading/reports/marks_view.h"
#include "grading/tables/times.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The version that counts so far comes first.
std::vector<WorkVersion> VersionsToMark(const Grade& grade, const std::string& assignment,
                                        const Semester& semester) {
  std::vector<WorkVersion> versions;
  const MarkedWork* const work = WorkOf(grade, assignment);
  if (work == nullptr || work->marks.empty()) return versions;
  if (!HasOwnMarks(*work)) versions.push_back({.work = *work});
  for (const WorkVersion& it : semester.rivals.at(grade.submission)) {
    if (it.work.assignment == assignment) versions.push_back(it);
  }
  return versions;
}

int64_t MissingDocuments(const MarkedWork& work) {
  return std::ranges::count_if(work.documents, &HandedDocument::is_missing);
}

std::string LinkHtml(const std::string& address, const std::string& label) {
  return Element("a", absl::StrCat("href=\"", XmlEscape(address), "\""), label);
}

// In the order of the sheets, with each team once.
std::string NextStudentHtml(const Grade& grade, const std::string& assignment,
                            const Semester& semester) {
  std::map<std::pair<std::string, std::string>, const Grade*> waiting;
  std::set<std::string> teams = {WorkOf(grade, assignment)->team};
  for (const Grade& it : semester.grades.grades) {
    if (VersionsToMark(it, assignment, semester).empty()) continue;
    const std::string& team = WorkOf(it, assignment)->team;
    if (team.empty() || teams.insert(team).second)
      waiting[{Folded(NameOf(it)), it.submission}] = &it;
  }
  const auto next = waiting.upper_bound({Folded(NameOf(grade)), grade.submission});
  if (next == waiting.end()) return LinkHtml("../../grades.html", "Back to the class");
  return LinkHtml(absl::StrCat("../", next->second->submission, "/grader.html"),
                  "Next student: " + NameOf(*next->second));
}

std::string RubricHtml(const Marking& marking) {
  std::string parts;
  for (const MarkedPart& part : marking.parts) {
    std::string items;
    for (const RubricItem& it : part.rubric) {
      absl::StrAppend(&items, "<li>", Element("code", "", it.name), " (-", Number(it.points),
                      "): ", XmlEscape(it.text), "</li>\n");
    }
    absl::StrAppend(&parts, "<li>", Element("b", "", part.name), ": ", Number(part.points),
                    " points", ListHtml(items), "</li>\n");
  }
  return ListHtml(parts);
}

absl::StatusOr<std::string> VersionToMarkHtml(const WorkVersion& version,
                                              const std::string& out_dir) {
  std::string html = Element("h3", "", "Files " + VersionWord(version.work));
  if (version.can_still_count) {
    const int64_t time = version.sources.handed_in;
    absl::StrAppend(&html, "<p>This version", time == 0 ? "" : " of " + TimeText(time),
                    " counts instead if its marks give the higher score. ",
                    LinkHtml(FolderOf("../..", version.sources) + "/files/", "Its source"),
                    "</p>\n");
  }
  ASSIGN_OR_RETURN(const GradedSource source,
                   ReadGradedSource({.marked = {version.work}}, out_dir, {}));
  for (const HandedDocument& it : version.work.documents) {
    if (!it.counts) continue;
    const auto text = source.documents.find(it.file.sha256);
    if (it.is_missing()) {
      html += Element("p", "", it.file.name + " is missing.");
    } else if (text == source.documents.end()) {
      absl::StrAppend(&html, "<p>",
                      LinkHtml("../../" + PathOfDocument(it.submission, it.file), it.file.name),
                      "</p>\n");
    } else {
      absl::StrAppend(&html, "<details open>", Element("summary", "", it.file.name),
                      "<div class=\"markdown\" dir=\"auto\">", MarkdownHtml(text->second),
                      "</div></details>\n");
    }
  }
  return html;
}

}  // namespace

absl::StatusOr<std::string> MarkingAidHtml(const Grade& grade, const Semester& semester,
                                           const std::string& out_dir) {
  std::string html;
  for (const Marking& marking : semester.grades.markings) {
    const std::vector<WorkVersion> versions = VersionsToMark(grade, marking.assignment, semester);
    if (versions.empty()) continue;
    std::string body = absl::StrCat("<p>", NextStudentHtml(grade, marking.assignment, semester),
                                    "</p>\n", RubricHtml(marking));
    for (const WorkVersion& version : versions) {
      ASSIGN_OR_RETURN(const std::string shown, VersionToMarkHtml(version, out_dir));
      body += shown;
    }
    html += SectionHtml("For the grader of " + marking.assignment, body);
  }
  return html;
}

Remarks RemarksOnMarkedWork(const Store& store, const Semester& semester) {
  Remarks remarks;
  for (const Grade& grade : semester.grades.grades) {
    const auto last = store.students.find(grade.submission);
    for (const MarkedWork& work : grade.marked) {
      if (!HasOwnMarks(work)) continue;
      const std::string whose = absl::StrCat(grade.submission, ", ", work.assignment, ": ");
      for (const WorkVersion& it : VersionsToMark(grade, work.assignment, semester)) {
        remarks.push_back({absl::StrCat(whose, "the files ", VersionWord(it.work),
                                        " are not marked yet, and could give a higher grade. "
                                        "Export the marks again to get their rows."),
                           {work.stage}});
      }
      const MarkedWork* const before =
          last == store.students.end() ? nullptr : WorkOf(last->second, work.assignment);
      if (before != nullptr && before->files == work.files &&
          MissingDocuments(work) < MissingDocuments(*before)) {
        remarks.push_back(
            {whose + "a document that was shown as missing counts now. Check the marks.",
             {work.stage}});
      }
    }
  }
  return remarks;
}

}  // namespace grading
