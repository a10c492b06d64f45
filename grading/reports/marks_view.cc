// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/marks_view.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/tables/text.h"
#include "runner/system/plain_text.h"

namespace grading {

const std::vector<MarkedPart>& PartsOf(const std::vector<Marking>& markings,
                                       const std::string& assignment) {
  static const auto* const none = new std::vector<MarkedPart>();
  const auto found = std::ranges::find(markings, assignment, &Marking::assignment);
  return found == markings.end() ? *none : found->parts;
}

const MarkedWork* WorkOf(const Grade& grade, const std::string& assignment) {
  const auto found = std::ranges::find(grade.marked, assignment, &MarkedWork::assignment);
  return found == grade.marked.end() ? nullptr : &*found;
}

const HandMark* MarkOf(const MarkedWork& work, const std::string& part) {
  const auto found = std::ranges::find(work.marks, part, &HandMark::part);
  return found == work.marks.end() ? nullptr : &*found;
}

double EarnedPoints(const MarkedWork& work, const HandMark& mark) {
  return mark.points * (100 - work.late_percent) / 100;
}

double PointsOfTests(const MarkedWork& work) {
  double points = 100;
  for (const HandMark& mark : work.marks) points -= mark.possible;
  return points;
}

std::vector<std::string> UnmarkedParts(const Grade& grade) {
  std::vector<std::string> parts;
  for (const MarkedWork& work : grade.marked) {
    for (const HandMark& mark : work.marks) {
      if (!mark.is_marked) parts.push_back(TitleOfPart(work.assignment, mark.part));
    }
  }
  return parts;
}

std::string TitleOfPart(const std::string& assignment, const std::string& part) {
  return absl::StrCat(assignment, ": ", part);
}

std::string VersionWord(const MarkedWork& work) {
  return work.files == "none" ? work.files : "v" + work.files.substr(0, 12);
}

std::string MarkText(const MarkedWork& work, const HandMark& mark) {
  if (!mark.is_marked) return StandingName(Standing::kNotMarked);
  return absl::StrCat(Number(EarnedPoints(work, mark)), " of ", Number(mark.possible));
}

std::vector<Change> ReasonsOfMark(const MarkedWork& work, const HandMark& mark) {
  std::vector<Change> reasons;
  double left = mark.possible;
  for (const RubricItem& item : mark.deductions) {
    reasons.push_back({item.text, -item.points});
    left -= item.points;
  }
  if (left < 0) reasons.push_back({"A part has at least 0 points.", -left});
  if (mark.points > 0 && work.late_percent > 0) {
    reasons.push_back({absl::StrCat("Late days cost ", Number(work.late_percent), "% of ",
                                    Number(mark.points), "."),
                       EarnedPoints(work, mark) - mark.points});
  }
  return reasons;
}

std::string MarksText(const MarkedWork& work) {
  std::string text;
  const auto add_comments = [&](const std::string& part, const char* indent) {
    for (const GraderComment& it : work.comments) {
      if (it.part == part)
        absl::StrAppend(&text, indent, it.place, it.place.empty() ? "" : ": ", it.text, "\n");
    }
  };
  if (!work.marks.empty()) {
    absl::StrAppend(&text, "In ", work.assignment, ", the tests give ", Number(PointsOfTests(work)),
                    " of the 100 points.\n");
  }
  for (const HandMark& mark : work.marks) {
    absl::StrAppend(&text, mark.part, ": ", MarkText(work, mark), "\n");
    for (const auto& [why, points] : ReasonsOfMark(work, mark)) {
      absl::StrAppend(&text, "  ", SignedNumber(points), ": ", why, "\n");
    }
    add_comments(mark.part, "  ");
  }
  add_comments("", "Comment: ");
  for (const HandedDocument& it : work.documents) {
    if (it.is_missing())
      absl::StrAppend(&text, Trimmed(it.file.name + " is missing. " + it.file.remark), "\n");
  }
  return PlainText(text);
}

std::string MarksText(const Grade& grade) {
  std::string text;
  for (const MarkedWork& work : grade.marked) text += MarksText(work);
  return text;
}

}  // namespace grading
