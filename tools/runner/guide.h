// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows a student's runs, and finds the first step of the page that does not work yet (steps.h).

#ifndef RAFTLAB_RUNNER_GUIDE_H_
#define RAFTLAB_RUNNER_GUIDE_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/steps.h"
#include "runner/system/files.h"

namespace grading {

class Guide {
 public:
  // Makes the campaign's workers note their situations. In a checkout, a guide finds nothing.
  static absl::StatusOr<Guide> Make(const Site& site, const Catalog& catalog, Campaign* campaign);

  // REQUIRES: all tests of these stages have run.
  std::optional<MissingStep> Find(const std::vector<Stage>& stages, const Results& results) const;

 private:
  std::map<std::string, std::vector<PageStep>> steps_;  // by stage
  std::map<std::string, std::string> files_;            // with the situations, by program
  std::optional<ScratchFolder> folder_;
};

}  // namespace grading

#endif  // RAFTLAB_RUNNER_GUIDE_H_
