// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/class_summary.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/tables/text.h"
#include "runner/system/plain_text.h"

namespace grading {

std::vector<std::pair<std::string, int>> ClassSummary::Rows() const {
  return {{"students in the roster", in_roster},
          {"graded", graded},
          {"nothing handed in", absent},
          {"submissions without a student", static_cast<int>(strangers.size())},
          {"grades that need review", reviews}};
}

ClassSummary SummaryOfClass(const ClassGrades& grades) {
  ClassSummary summary = {
      .in_roster = static_cast<int>(std::ranges::count(grades.grades, true, &Grade::in_roster))};
  std::vector<const Grade*> graded;
  for (const Grade& grade : grades.grades) {
    if (NeedsReview(grade)) ++summary.reviews;
    if (!HasHandedIn(grade)) {
      if (grade.in_roster) ++summary.absent;
    } else if (grade.in_roster || summary.in_roster == 0) {
      graded.push_back(&grade);
    } else {
      summary.strangers.push_back(grade.submission);
    }
  }
  summary.graded = static_cast<int>(graded.size());
  for (const std::string& stage : grades.stages) {
    const auto absent = std::ranges::count_if(graded, [&](const Grade* grade) {
      if (const StageScore* score = StageOf(*grade, stage)) return score->tests.empty();
      return CellFor(*grade, LoneStage(stage)).standing == Standing::kMissing;
    });
    if (absent > 0) summary.absent_in_stage.emplace_back(stage, absent);
  }
  return summary;
}

std::vector<std::string> ClassSummaryNotes(const ClassSummary& summary) {
  std::vector<std::string> notes;
  if (summary.in_roster == 0) {
    notes.emplace_back(
        "There is no roster.csv with students, so missing submissions cannot be counted.");
  }
  if (!summary.strangers.empty()) notes.push_back(StrangersNote(summary));
  for (const auto& [stage, absent] : summary.absent_in_stage) {
    notes.push_back(absl::StrCat(absent, " of the graded students ", absent == 1 ? "has" : "have",
                                 " submitted nothing for ", stage, "."));
  }
  return notes;
}

std::string OpenMarking::Text() const {
  return absl::StrCat(assignment, " is not marked yet for ",
                      Plural(std::ssize(students), "student"));
}

std::vector<OpenMarking> OpenMarkings(const ClassGrades& grades) {
  std::vector<OpenMarking> all;
  for (const Marking& marking : grades.markings) {
    OpenMarking open = {.assignment = marking.assignment};
    for (const Grade& grade : grades.grades) {
      const MarkedWork* const work = WorkOf(grade, marking.assignment);
      if (work != nullptr && !std::ranges::all_of(work->marks, &HandMark::is_marked))
        open.students.push_back(&grade);
    }
    if (!open.students.empty()) all.push_back(std::move(open));
  }
  return all;
}

std::string MatchesText(const ReferenceMatches& matches) {
  return absl::StrJoin(matches, ", ", [](std::string* text, const auto& match) {
    absl::StrAppend(text, match.second, "% of ", match.first);
  });
}

std::vector<std::string> CopyNotes(const ClassGrades& grades, const ReferenceCopies& copies) {
  std::vector<std::string> notes;
  for (const Grade& grade : grades.grades) {
    if (!copies.contains(grade.submission)) continue;
    ReferenceMatches open = copies.at(grade.submission);
    std::erase_if(open, [&](const auto& match) {
      return StageOf(grade, match.first) == nullptr ||
             std::ranges::count(grade.settled, match.first) > 0;
    });
    if (open.empty()) continue;
    const std::string stages = absl::StrJoin(
        open, "+", [](std::string* text, const auto& match) { *text += match.first; });
    notes.push_back(absl::StrCat(grade.submission, " matches the reference solution (",
                                 MatchesText(open),
                                 "). This changes no points. To dismiss it, add the row \"",
                                 grade.identifier, ",", stages, ",ok\" to adjustments.csv."));
  }
  return notes;
}

std::string ReviewNote(const ClassGrades& grades) {
  std::vector<std::string> names;
  for (const Grade& grade : grades.grades) {
    if (!NeedsReview(grade)) continue;
    const std::string stages = absl::StrJoin(StagesToReview(grade), ", ");
    names.push_back(absl::StrCat(grade.submission, " (", stages, ")"));
  }
  if (names.empty()) return "";
  return absl::StrCat(Plural(std::ssize(names), "grade"), names.size() == 1 ? " needs" : " need",
                      " review: ", SomeOf(names, 10),
                      ". grades.html has the reasons, and the rows that settle them.");
}

std::string StrangersNote(const ClassSummary& summary) {
  if (summary.strangers.empty()) return "";
  return absl::StrCat(
      "These submissions match nobody in the roster: ", absl::StrJoin(summary.strangers, ", "),
      ". The roster's column \"submission\" can name them.");
}

std::string OpenMarkingNote(const OpenMarking& open, const StaffCommands& commands) {
  return absl::StrCat(open.Text(), "; `", commands.Export("marks"), "` writes the sheets.");
}

std::string ClassSummaryText(const ClassGrades& grades, const StaffCommands& commands) {
  const ClassSummary summary = SummaryOfClass(grades);
  std::string text;
  for (const Grade& grade : grades.grades) {
    const std::string review = ReviewText(grade, commands);
    if (!review.empty())
      absl::StrAppend(&text, grade.submission, " needs review: ", PlainText(review), "\n");
  }
  for (const OpenMarking& open : OpenMarkings(grades)) {
    absl::StrAppend(&text, PlainText(OpenMarkingNote(open, commands)), "\n");
  }
  if (!summary.strangers.empty()) absl::StrAppend(&text, StrangersNote(summary), "\n");
  text += "\n";
  for (const auto& [title, count] : summary.Rows()) {
    absl::StrAppendFormat(&text, "  %-30s %5d\n", title, count);
  }
  return text;
}

}  // namespace grading
