// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/own_tests.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace runner {
namespace {

// An instructor's misspelt "Raft2Z" must not lose its points silently.
bool LooksLikeStage(const std::string& word, const Lab& lab) {
  return word.size() == 2 && absl::ascii_isupper(word[1]) &&
         (absl::ascii_isdigit(word[0]) || word.starts_with(lab.manifest.lab));
}

}  // namespace

absl::StatusOr<std::vector<Test>> TakeOwnTests(const Lab& lab, bool is_students_tree,
                                               std::vector<Test>* tests) {
  const std::vector<Test> all = std::exchange(*tests, {});
  std::vector<Test> own;
  for (Test test : all) {
    if (std::ranges::count(lab.manifest.stages, test.stage, &LabStage::name) > 0 || test.hidden) {
      tests->push_back(std::move(test));
    } else if (LooksLikeStage(test.stage, lab)) {
      if (!is_students_tree) tests->push_back(std::move(test));
    } else if (std::ranges::count(all, test.name, &Test::name) > 1) {
      return absl::InvalidArgumentError(
          absl::StrCat("two tests are called ", test.name, "; give yours another name."));
    } else {
      test.stage = kOwnStage;
      test.points = 0;
      own.push_back(std::move(test));
    }
  }
  return own;
}

}  // namespace runner
