// Part of Raftlab, under the MIT License (see LICENSE).
//
// The order in which free days are spent (docs/deadlines.md). Changing it can lower posted grades, so a
// grades folder records its order in received/settings.json, and keeps it until the staff name another.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_ORDER_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_ORDER_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace grading {

enum class FreeDaysOrder { kDeadline, kProtectTotal };

// For a new folder, with or without a course.
inline constexpr FreeDaysOrder kDefaultFreeDaysOrder = FreeDaysOrder::kDeadline;

std::string FreeDaysOrderName(FreeDaysOrder order);
// The error continues a sentence.
absl::StatusOr<FreeDaysOrder> ParseFreeDaysOrder(std::string_view name);

// Call this before writing any result or report, because those identify the earlier release.
absl::Status WriteFreeDaysOrder(const std::string& out_dir, FreeDaysOrder order);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_FREE_DAYS_ORDER_H_
