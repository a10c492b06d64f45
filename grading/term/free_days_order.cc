// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/free_days_order.h"

#include <vector>

#include "absl/strings/str_join.h"
#include "grading/migrations/old_releases.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/text.h"
#include "grading/term/settings.h"
#include "grading/term/store.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// In the order of the enum.
constexpr const char* kFreeDaysOrders[] = {"deadline", "protect-total"};

// The releases that ran the tests. An interrupted grading has added results but left the gradebook as it
// was, so the results matter only without a gradebook.
std::vector<std::string> GradingReleases(const Store& store) {
  std::vector<std::string> releases;
  for (const Grade& grade : store.gradebook) {
    for (const Origin& it : grade.origins) releases.push_back(FrameworkOf(grade, it.stage));
  }
  if (!releases.empty()) return releases;
  for (const StoredResult& result : store.results) releases.push_back(result.framework);
  return releases;
}

absl::StatusOr<std::optional<FreeDaysOrder>> OrderOfLastWriter(const std::string& out_dir,
                                                               const Store& store) {
  const std::vector<std::string> releases = GradingReleases(store);
  if (releases.empty()) return kDefaultFreeDaysOrder;
  ASSIGN_OR_RETURN(const std::string name, UnrecordedFreeDaysOrder(out_dir, releases));
  if (name.empty()) return std::nullopt;
  return ParseFreeDaysOrder(name);
}

}  // namespace

std::string FreeDaysOrderName(FreeDaysOrder order) {
  return kFreeDaysOrders[static_cast<size_t>(order)];
}

absl::StatusOr<FreeDaysOrder> ParseFreeDaysOrder(std::string_view name) {
  for (size_t i = 0; i < std::size(kFreeDaysOrders); ++i) {
    if (KeyOf(name) == KeyOf(kFreeDaysOrders[i])) return static_cast<FreeDaysOrder>(i);
  }
  return absl::InvalidArgumentError("the order of free days must be " +
                                    absl::StrJoin(kFreeDaysOrders, " or "));
}

absl::StatusOr<std::optional<FreeDaysOrder>> ReadFreeDaysOrder(const std::string& out_dir,
                                                               const Store& store) {
  ASSIGN_OR_RETURN(const FolderSettings settings, ReadSettings(out_dir));
  if (settings.free_days_order.empty()) return OrderOfLastWriter(out_dir, store);
  return ParseFreeDaysOrder(settings.free_days_order);
}

absl::Status WriteFreeDaysOrder(const std::string& out_dir, FreeDaysOrder order) {
  return ChangeSettings(
      out_dir, [&](FolderSettings* it) { it->free_days_order = FreeDaysOrderName(order); });
}

}  // namespace grading
