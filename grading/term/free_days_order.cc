// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/free_days_order.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/migrations/old_releases.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/folders.h"
#include "grading/term/store.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// In the order of the enum.
constexpr const char* kFreeDaysOrders[] = {"deadline", "protect-total"};

constexpr char kSettingsSchema[] = "raftlab-settings-1";

struct StoredSettings {
  std::string free_days_order;
};
BOOST_DESCRIBE_STRUCT(StoredSettings, (), (free_days_order))

std::string SettingsPath(const std::string& out_dir) {
  return ReceivedFolder(out_dir) + "/settings.json";
}

absl::StatusOr<FreeDaysOrder> OrderInSettings(const std::string& text) {
  ASSIGN_OR_RETURN(const auto settings,
                   labgob::ReadDocument<StoredSettings>(kSettingsSchema, text));
  return ParseFreeDaysOrder(settings.free_days_order);
}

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
  const absl::StatusOr<std::string> text = ReadTextFile(SettingsPath(out_dir));
  if (absl::IsNotFound(text.status())) return OrderOfLastWriter(out_dir, store);
  RETURN_IF_ERROR(text.status());
  const absl::StatusOr<FreeDaysOrder> order = OrderInSettings(*text);
  if (order.ok()) return *order;
  return absl::InvalidArgumentError(
      absl::StrCat(SettingsPath(out_dir), " cannot be read: ", order.status().message(),
                   "; restore it, or use the Raftlab that wrote it."));
}

absl::Status WriteFreeDaysOrder(const std::string& out_dir, FreeDaysOrder order) {
  RETURN_IF_ERROR(MakeFolder("--out", ReceivedFolder(out_dir)));
  const StoredSettings settings = {.free_days_order = FreeDaysOrderName(order)};
  return WriteReport(SettingsPath(out_dir), labgob::WriteDocument(kSettingsSchema, settings));
}

}  // namespace grading
