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
#include "runner/results/results.h"

namespace grading {

class OurSolutions {
 public:
  static absl::StatusOr<OurSolutions> Read(const std::vector<Stage>& stages);

  // `code` is BareCode() of all files (submissions/source_text.h).
  bool IsMostlyIn(const std::string& stage, const std::string& code) const;

 private:
  std::map<std::string, std::vector<std::string>> pieces_;  // of bare code, by stage
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_OUR_SOLUTIONS_H_
