// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides whether the title of a platform's column means a stage or an assignment.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMN_TITLES_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMN_TITLES_H_

#include <string>
#include <vector>

#include "grading/model/runner_names.h"
#include "runner/results/assignment.h"

namespace grading {

// "Lab 2A", "lab2a" and "Raft (2-A)" name the stage 2A. "12A" and "Lab 2: A log" do not.
bool NamesStage(const std::string& title, const std::string& stage);
bool NamesAllStages(const std::string& title, const Assignment& assignment);

// "Lab 1: a server" has the name "Lab 1". "Lab 1A" and "Lab 12" do not.
bool HasName(const std::string& title, const std::string& name);

// Is it the column of a quiz, an exam or the like? Words of the subject's own name do not count.
bool IsOtherWork(const std::string& title, const Assignment& subject);

// How well a title fits an assignment such as "Raft".
enum class TitleFit {
  kClear,     // "PA2: Raft (Real)"
  kPossible,  // "Raft implementation", whose other word is unknown
  kUnlikely,  // "Raft paper summary", or the title of another assignment or of a single stage
};

// `all` are the assignments of the class. REQUIRES: the title has the subject's name or all its stages.
TitleFit FitOfTitle(const std::string& title, const Assignment& subject,
                    const std::vector<Assignment>& all);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_COLUMN_TITLES_H_
