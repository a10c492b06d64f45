// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows a student's runs, and finds the first step of the page that no run has shown (steps.h).
//
// seen_steps.txt remembers the steps of earlier commands, in lines such as "2A voting". The file
// is a cache: it only grows, and unknown lines have no effect.

#ifndef RAFTLAB_RUNNER_GUIDE_H_
#define RAFTLAB_RUNNER_GUIDE_H_

#include <map>
#include <optional>
#include <set>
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

  // Remembers the steps that these runs have shown, also if they are only a part of a stage.
  void Note(const Results& results);

  // REQUIRES: all tests of these stages have run, and the results are noted.
  std::optional<MissingStep> Find(const std::vector<Stage>& stages, const Results& results) const;

 private:
  void Recall(const Site& site);
  void MarkSeen(const std::string& stage, const std::string& title);

  std::string seen_file_;
  std::map<std::string, std::set<std::string>> seen_;   // the titles, for each stage in steps_
  std::map<std::string, std::vector<PageStep>> steps_;  // by stage
  std::map<std::string, std::string> files_;            // with the situations, by program
  std::optional<ScratchFolder> folder_;
};

}  // namespace grading

#endif  // RAFTLAB_RUNNER_GUIDE_H_
