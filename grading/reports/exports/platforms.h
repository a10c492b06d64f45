// Part of Raftlab, under the MIT License (see LICENSE).
//
// One grade in the formats of course platforms. The output is valid for all bytes in a student's
// text, and has a bounded size. A stage has 100 points, and includes the marks
// of its assignment (WithMarksInStages).

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_PLATFORMS_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_PLATFORMS_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "grading/reports/student_view.h"

namespace grading {

struct GradescopeOptions {
  // When students may see the joint result of a stage's hidden tests: "hidden", "after_due_date",
  // "after_published" or "visible". A hidden result also hides the total.
  std::string visibility = "hidden";
  // Ranks submissions with all points by their RPCs and sent bytes. Fewer are better.
  bool leaderboard = false;
};

// Is this a valid argument for --visibility?
bool IsGradescopeVisibility(const std::string& visibility);

// Returns results.json of an autograder. Its "score" is the sum over the stages. If nothing could
// be graded, there is no "score", and Gradescope then reports that the autograder failed.
std::string GradescopeResults(const StudentView& view, const GradescopeOptions& options);

// Returns a line "stage2A=BASE64" for each stage, for $GITHUB_OUTPUT in a step of GitHub Classroom.
// Its reporter then gets STAGE2A_RESULTS: ${{steps.ID.outputs.stage2A}} and runners: stage2A.
std::string GithubClassroomOutputs(const StudentView& view);

// Returns result.json of Classroom 50 with the points of the grade. The names of the classroom, the
// assignment and the submission come from `earlier`, the text of the download's result.json.
absl::StatusOr<std::string> Classroom50Result(const StudentView& view, std::string_view earlier);

// Returns the output of Autolab: the failures as text, a line with the checks of each stage
// ("semantic" presentation), and a last line with the scores. Each stage is a problem.
std::string AutolabOutput(const StudentView& view);

// Returns results.json for PrairieLearn's external grading, with a "score" from 0 to 1.
// A submission that does not build is not gradable, and costs the student no attempt.
std::string PrairieLearnResults(const StudentView& view);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_PLATFORMS_H_
