// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/feedback.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/lost_points.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/tables/text.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostFeedback = 4000;  // of tests; the lost points are never cut

// `grade` has only this stage.
std::string FeedbackOfStage(const Grade& grade, const std::string& stage) {
  if (IsExcused(grade, stage)) return stage + ": excused";
  std::string text;
  const std::string status = OutcomeOf(grade);
  if (status != "graded") absl::StrAppend(&text, "Status: ", status, "\n");
  const StageScore* score = StageOf(grade, stage);
  if (score == nullptr) return text;
  std::string tests;
  for (const TestView& test : TestsOf(grade, *score)) {
    absl::StrAppend(&tests, "\n", test.score->test, ": ", test.verdict, ", ",
                    PointsText(*test.score));
    if (!test.replay.empty()) absl::StrAppend(&tests, "; ", test.replay);
    const bool has_rules = test.score->hidden && !test.score->title.empty();
    if (has_rules) absl::StrAppend(&tests, "; ", test.score->title);
  }
  return text + CausesOfLossText(grade, *score) + LostPointsText(grade, *score) +
         CutText(PlainText(tests), kMostFeedback);
}

}  // namespace

std::string Feedback(const StudentView& view) {
  const Grade& grade = view.grade();
  std::vector<std::string> texts;
  for (const AssignmentCell& cell : grade.cells) {
    const MarkedWork* const work = WorkOf(grade, cell.assignment);
    const bool has_marks = work != nullptr && !work->marks.empty();
    if ((cell.parts.size() > 1 || has_marks) && cell.standing == Standing::kPoints)
      texts.push_back(absl::StrCat(cell.assignment, ": ", Number(cell.points), " of 100 points"));
    const std::string marks = work == nullptr ? "" : Trimmed(MarksText(*work));
    if (!marks.empty()) texts.push_back(marks);
    for (const CellPart& part : cell.parts)
      texts.push_back(FeedbackOfStage(OnlyStages(grade, {part.stage}), part.stage));
  }
  if (!view.seeds().note().empty()) texts.push_back(view.seeds().note());
  return view.seeds().InWords(absl::StrJoin(texts, "\n\n"));
}

}  // namespace grading
