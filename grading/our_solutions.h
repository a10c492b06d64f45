// Part of Raftlab, under the MIT License (see LICENSE).
//
// Recognises the published solution of a stage in a submission. Only the code that the stage adds
// counts, because students may build on our solutions of earlier stages.

#ifndef RAFTLAB_GRADING_OUR_SOLUTIONS_H_
#define RAFTLAB_GRADING_OUR_SOLUTIONS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/runner_names.h"
#include "runner/results/results.h"

namespace grading {

class OurSolutions {
 public:
  static absl::StatusOr<OurSolutions> Read(const std::vector<Stage>& stages);

  // `code` is BareCode() of all files (submissions/source_text.h).
  bool IsMostlyIn(const std::string& stage, const std::string& code) const;

  // The percentage of the stage's code that is in `code`. A copy of the repository's files gets 100,
  // as does a copy of the published solution.
  int PercentIn(const std::string& stage, const std::string& code) const;

  // Tells whether all of this code is in one of the solutions, or in the repository's files.
  bool Contains(const std::string& code) const;

  // In a stage of about 20 lines or fewer, independent authors may write the same code.
  bool IsShort(const std::string& stage) const;

  // The published solution of the stage's lab, by path. Empty if this tree has none.
  std::map<std::string, std::string> FilesOf(const std::string& stage) const;

 private:
  struct Solution {
    std::map<std::string, std::string> files;
    std::vector<std::string> pieces;   // of bare code
    std::vector<std::string> lasting;  // the pieces that no later stage changes
  };

  const Solution& Of(const std::string& stage) const;

  std::map<std::string, Solution> by_stage_;
  std::string all_code_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_OUR_SOLUTIONS_H_
