// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/costs.h"

#include <limits>
#include <map>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "runner/system/csv.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace runner {

absl::StatusOr<std::vector<UsualCost>> ParseCosts(std::string_view csv, const std::string& path) {
  ASSIGN_OR_RETURN(const auto rows,
                   ParseCsv(csv, {"test", "virtual_seconds", "rpcs", "bytes"}, path));
  std::vector<UsualCost> costs;
  for (const std::vector<std::string>& row : rows) {
    UsualCost cost{.test = row[0]};
    if (!absl::SimpleAtod(row[1], &cost.virtual_seconds) || !absl::SimpleAtod(row[2], &cost.rpcs) ||
        !absl::SimpleAtod(row[3], &cost.bytes)) {
      return absl::InvalidArgumentError(
          absl::StrCat(path, ": the row of ", row[0], " has a value that is not a number."));
    }
    costs.push_back(cost);
  }
  return costs;
}

std::vector<Test> SimplestFirst(std::vector<Test> tests, const std::vector<UsualCost>& usual) {
  std::map<std::string, double> rpcs;
  for (const UsualCost& cost : usual) rpcs[cost.test] = cost.rpcs;
  std::map<std::string, size_t> stage_numbers;
  for (const Test& test : tests) {
    const bool is_first = stage_numbers.try_emplace(test.stage, stage_numbers.size()).second;
    if (is_first) rpcs[test.name] = -1;
    rpcs.try_emplace(test.name, std::numeric_limits<double>::max());
  }
  Sort(tests, {}, [&](const Test& test) {
    return std::pair(stage_numbers.at(test.stage), rpcs.at(test.name));
  });
  return tests;
}

}  // namespace runner
