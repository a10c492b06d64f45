// Part of Raftlab, under the MIT License (see LICENSE).
//
// A zoo of random edits, for `./lab mutants --generate`. generate.py draws them.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_GENERATED_ZOO_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_GENERATED_ZOO_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/runner_names.h"
#include "runner/catalog.h"

namespace grading {

struct ZooOrder {
  int count = 0;
  std::string sample;              // any word; the same word draws the same edits
  std::vector<std::string> names;  // labs and variants; empty means all labs
  std::string folder;              // an absolute path
};

struct GeneratedZoo {
  std::string summary;
  bool is_empty = false;  // all drawn edits are known to be harmless
};

absl::StatusOr<GeneratedZoo> GenerateZoo(const ZooOrder& order, const Site& site);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_GENERATED_ZOO_H_
