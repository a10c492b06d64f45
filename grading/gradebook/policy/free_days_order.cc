// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/free_days_order.h"

#include "absl/strings/str_join.h"
#include "grading/gradebook/store/settings.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

// In the order of the enum.
constexpr const char* kFreeDaysOrders[] = {"deadline", "protect-total"};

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

absl::Status WriteFreeDaysOrder(const std::string& out_dir, FreeDaysOrder order) {
  return ChangeSettings(
      out_dir, [&](FolderSettings* it) { it->free_days_order = FreeDaysOrderName(order); });
}

}  // namespace grading
