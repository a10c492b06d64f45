// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/settings.h"

#include "absl/strings/str_cat.h"
#include "grading/reports/export.h"
#include "grading/term/free_days_order.h"
#include "grading/term/store.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {

BOOST_DESCRIBE_STRUCT(ChoiceInCourse, (), (stage, of_course, chosen))
BOOST_DESCRIBE_STRUCT(FolderSettings, (), (free_days_order, time_zone, choices))

namespace {

constexpr char kSettingsSchema[] = "raftlab-settings-2";

struct FirstSettings {
  std::string free_days_order;
};
BOOST_DESCRIBE_STRUCT(FirstSettings, (), (free_days_order))

std::string SettingsPath(const std::string& out_dir) {
  return ReceivedFolder(out_dir) + "/settings.json";
}

absl::StatusOr<FolderSettings> ParseSettings(const std::string& text) {
  const auto first = labgob::ReadDocument<FirstSettings>("raftlab-settings-1", text);
  ASSIGN_OR_RETURN(FolderSettings settings,
                   first.ok() ? FolderSettings{first->free_days_order}
                              : labgob::ReadDocument<FolderSettings>(kSettingsSchema, text));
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
  if (settings.ok()) return settings;
  return absl::InvalidArgumentError(
      absl::StrCat(SettingsPath(out_dir), " cannot be read: ", settings.status().message(),
                   "; restore it, or use the Raftlab that wrote it."));
}

absl::Status ChangeSettings(const std::string& out_dir,
                            absl::FunctionRef<void(FolderSettings*)> change) {
  ASSIGN_OR_RETURN(FolderSettings settings, ReadSettings(out_dir));
  change(&settings);
  RETURN_IF_ERROR(MakeFolder("--out", ReceivedFolder(out_dir)));
  return WriteReport(SettingsPath(out_dir), labgob::WriteDocument(kSettingsSchema, settings));
}

}  // namespace grading
