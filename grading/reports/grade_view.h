// Part of Raftlab, under the MIT License (see LICENSE).
//
// Answers the questions that every exporter asks about a grade. The answers are the same for a
// complete and an abridged grade (grade_json.h), because the score sheet counts the passed runs.

#ifndef RAFTLAB_GRADING_REPORTS_GRADE_VIEW_H_
#define RAFTLAB_GRADING_REPORTS_GRADE_VIEW_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

// One test of a grade. The pointers refer to data of the grade.
struct TestView {
  const TestScore* score = nullptr;  // never null in a result of TestsOf()
  const Run* shown = nullptr;        // the run to show: the first loss, else the first fault
  std::string verdict;               // of `shown`; else "pass", "skip", "hidden" or "not run"
  int runs = 0;
  std::string how_often;  // "2 of 10 seeds failed: ...", as in HowOften(), or empty
  std::string replay;     // the command that repeats `shown`, or empty
  bool passed() const { return verdict == "pass"; }
};

// The runs of the test with this name, or nullptr.
const TestResult* ResultOf(const Grade& grade, const std::string& test);

// The tests of a stage, in the score sheet's order.
std::vector<TestView> TestsOf(const Grade& grade, const StageScore& stage);

// All points of a stage that are not those of a test: its deductions, and then its changes.
std::vector<Change> ChangesOf(const StageScore& stage);

// Precedes the comment of an adjustment that changes no score. Students do not see that comment.
inline constexpr char kWithoutEffect[] = "an adjustment without effect";

// The stage's changes for lateness and by hand, as its history records them.
std::string ChangesInHistory(const StageScore& stage);

// The score of the stage with this name, or nullptr.
const StageScore* StageOf(const Grade& grade, std::string_view stage);

// The text for a student about a test that did not pass: the report, the number of failures and the
// replay command. It has about `most` bytes at most. It is empty if no run is shown.
std::string FailureReport(const TestView& test, size_t most);

// The origin of the stage with this name, or nullptr.
const Origin* OriginOf(const Grade& grade, std::string_view stage);

// The origin of the last stage that has one, or nullptr.
const Origin* LastOrigin(const Grade& grade);

// The findings that concern the stage, each naming only that stage. A finding without stages
// concerns all.
std::vector<Finding> FindingsOfStage(std::vector<Finding> findings, const std::string& stage);

// Grade::framework for these versions of Raftlab, by stage. It is the version itself if all stages
// have the same one, and otherwise "2A: VERSION; 2B: VERSION".
std::string JoinFrameworks(const std::map<std::string, std::string>& by_stage);
// The version of Raftlab that has graded the stage. Empty if none has.
std::string FrameworkOf(const Grade& grade, const std::string& stage);

// A stage from which the student is excused is not in the sheet. A note of this kind names it.
inline constexpr char kExcused[] = "excused";
std::vector<std::string> ExcusedStages(const Grade& grade);
bool IsExcused(const Grade& grade, const std::string& stage);

// False for a student of the roster who has neither points nor an excuse.
bool HasReport(const Grade& grade);

// 0 to 100. Nothing if the framework could not grade the stage.
std::optional<double> StagePercent(const StageScore& stage);

// The course's total, or else the mean over the labs: 0 to 100. Nothing if no stage could be graded.
std::optional<double> TotalPercent(const Grade& grade);

// "2 days late", or "late" if only the platform says so. Empty for a punctual stage.
std::string LatenessOf(const Grade& grade, std::string_view stage);

// The free days that an assignment has used. Its stages use the same days.
double FreeDaysUsedBy(const Grade& grade, const AssignmentCell& cell);

// "Free days: 1 of 3 left", or "" if the student has none. `grade` must have the whole semester.
std::string FreeDaysBalance(const Grade& grade);

bool HasHandedIn(const Grade& grade);

// The student's name, or that of the submission if nobody knows it.
std::string NameOf(const Grade& grade);

// At most two decimals: "87.5", "100", "-0.25".
std::string Number(double number);
double AsPrinted(double number);          // for sums that must agree with their printed parts
std::string SignedNumber(double number);  // with "+" if it is positive

// "12.5 of 14", or "open: 14".
std::string PointsText(const TestScore& score);

// The compiler's output from its first error on, or "".
std::string FirstError(const std::string& output, int lines);

// The finding's text. That of a failed build goes on with the compiler's first error in the finding's
// first stage.
std::string TextWithCause(const Finding& finding, const Grade& grade);

// The build's output, or the reason why there is none. About `most` bytes at most, safe to show.
std::string BuildText(const Grade& grade, size_t most);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADE_VIEW_H_
