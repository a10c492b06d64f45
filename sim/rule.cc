// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/rule.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace sim {

std::string Rule::Shown(size_t limit) const {
  const Limit& shown = limits[limit];
  if (shown.kind == Limit::Kind::kTime) {
    return shown.time < absl::Seconds(1)
               ? absl::StrFormat("%g ms", absl::ToDoubleMilliseconds(shown.time))
               : absl::StrFormat("%g s", absl::ToDoubleSeconds(shown.time));
  }
  std::string digits = absl::StrCat(shown.count);
  for (size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return digits;
}

BrokenRule Rule::Broken() const {
  return {.id = std::string(id),
          .sentence = absl::StrReplaceAll(
              std::string(sentence),
              {{"{0}", Shown(0)}, {"{1}", Shown(1)}, {"{2}", Shown(2)}, {"{3}", Shown(3)}}),
          .source = std::string(source),
          .stage = std::string(stage),
          .is_conduct = is_conduct,
          .is_own_work = is_own_work};
}

}  // namespace sim
