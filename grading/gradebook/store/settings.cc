// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/settings.h"

#include "grading/gradebook/policy/free_days_order.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/gradebook/store/store.h"
#include "grading/migrations/old_releases.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {

BOOST_DESCRIBE_STRUCT(ChoiceInCourse, (), (stage, of_course, chosen))
BOOST_DESCRIBE_STRUCT(FolderSettings, (), (free_days_order, time_zone, choices))

namespace {

constexpr char kSettingsSchema[] = "raftlab-settings-2";

std::string SettingsPath(const std::string& out_dir) {
  return ReceivedFolder(out_dir) + "/settings.json";
}

absl::StatusOr<FolderSettings> ParseSettings(const std::string& text) {
  const std::optional<FolderSettings> first = ReadFirstSettings(text);
  ASSIGN_OR_RETURN(FolderSettings settings,
                   first ? *first : labgob::ReadDocument<FolderSettings>(kSettingsSchema, text));
  if (!settings.free_days_order.empty())
    RETURN_IF_ERROR(ParseFreeDaysOrder(settings.free_days_order).status());
  return settings;
}

}  // namespace

absl::StatusOr<FolderSettings> ReadSettings(const std::string& out_dir) {
  const absl::StatusOr<std::string> text = ReadTextFile(SettingsPath(out_dir));
  if (absl::IsNotFound(text.status())) return FolderSettings();
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<FolderSettings> settings = ParseSettings(*text);
  return settings.ok() ? settings
                       : UnreadableFile(SettingsPath(out_dir), settings.status().message());
}

absl::Status ChangeSettings(const std::string& out_dir,
                            absl::FunctionRef<void(FolderSettings*)> change) {
  ASSIGN_OR_RETURN(FolderSettings settings, ReadSettings(out_dir));
  change(&settings);
  return WriteDurably(out_dir, SettingsPath(out_dir),
                      labgob::WriteDocument(kSettingsSchema, settings));
}

}  // namespace grading
