// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/costs.h"

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "runner/system/csv.h"
#include "runner/system/status_macros.h"

namespace grading {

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

}  // namespace grading
