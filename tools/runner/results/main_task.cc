// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/main_task.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "runner/system/plain_text.h"

namespace runner {

void AddOccasions(const TestResult& test, std::vector<sim::Occasions>* sums) {
  for (const Run& run : test.runs) {
    for (const sim::Occasions& counted : run.occasions) {
      auto sum = std::ranges::lower_bound(*sums, counted.rule, {}, &sim::Occasions::rule);
      const bool is_new = sum == sums->end() || sum->rule != counted.rule;
      if (is_new) sum = sums->insert(sum, {.rule = counted.rule});
      sum->needed += counted.needed;
      sum->done += counted.done;
    }
  }
}

const sim::Occasions* OccasionsOf(const StageScore& score, const std::string& rule) {
  const auto found = std::ranges::find(score.occasions, rule, &sim::Occasions::rule);
  return found == score.occasions.end() ? nullptr : &*found;
}

bool IsMissing(const sim::Occasions& occasions) { return 2 * occasions.done < occasions.needed; }

std::string HowOftenDone(const sim::Occasions& occasions) {
  return absl::StrCat("done at ", occasions.done, " of ", Plural(occasions.needed, "occasion"));
}

}  // namespace runner
