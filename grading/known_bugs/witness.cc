// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/witness.h"

#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/known_bugs/header.h"

namespace grading {

std::optional<Witness> ParseWitness(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, ' ', absl::SkipEmpty());
  uint64_t seed = 0;
  if (words.size() != 2 || !absl::SimpleAtoi(words[1], &seed) || seed == 0) return std::nullopt;
  return Witness{.test = words[0], .seed = seed};
}

std::string WithWitness(const std::string& text, const Witness& witness) {
  return WithField(text, "Witness", absl::StrCat(witness.test, " ", witness.seed));
}

}  // namespace grading
