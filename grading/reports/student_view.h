// Part of Raftlab, under the MIT License (see LICENSE).
//
// A grade as its student may see it. The report, the mail and the feedback of each platform take this
// type and no Grade, so none of them decides for itself what is private.

#ifndef RAFTLAB_GRADING_REPORTS_STUDENT_VIEW_H_
#define RAFTLAB_GRADING_REPORTS_STUDENT_VIEW_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "grading/reports/secret_seeds.h"

namespace grading {

struct ViewOptions {
  std::vector<std::string> stages;  // only these; empty for the whole semester
  SecretSeeds secret_seeds = {};
};

class StudentView {
 public:
  explicit StudentView(const Grade& whole, const ViewOptions& options = {});

  // It has only the public findings, so a private flag does not show in its status either. All hidden
  // tests of a stage are one line, whose title has the rules that were violated in them. A missing stage
  // is in the sheet, with 0 points and no tests.
  const Grade& grade() const { return grade_; }

  // If false, the grade's totals and its balance of free days are not those of the semester.
  bool is_whole_semester() const { return options_.stages.empty(); }

  // "Free days: 1 of 3 left" for the whole semester, whatever the view's stages are. Empty without any.
  const std::string& free_days_balance() const { return free_days_balance_; }

  // The grade has stand-ins for its secret seeds, and the mask's note is its first finding.
  const SeedMask& seeds() const { return seeds_; }

 private:
  ViewOptions options_;
  Grade grade_;
  std::string free_days_balance_;
  SeedMask seeds_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_STUDENT_VIEW_H_
