// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reports without names: each submission gets a code, which stays the same for the whole semester. The
// file names.csv in the folder of the grades says whose code it is.

#ifndef RAFTLAB_GRADING_REPORTS_ANONYMOUS_H_
#define RAFTLAB_GRADING_REPORTS_ANONYMOUS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"

namespace grading {

class Anonymizer {
 public:
  // Reads names.csv, and adds a code for each new submission of the class. `grades` has its roster.
  static absl::StatusOr<Anonymizer> Make(const ClassGrades& grades, const std::string& out_dir);

  // Replaces the names in the grade. In the texts of its runs, these are the names of its owners.
  void Hide(Grade* grade) const;
  // Does this for each grade, sorts them by their codes, and removes the remarks and the facts in
  // the roster.
  void Hide(ClassGrades* grades) const;

 private:
  struct Names {
    std::string code;
    std::vector<std::string> words;  // such as "Ada" and "Lovelace"
  };
  std::map<std::string, Names> by_submission_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_ANONYMOUS_H_
