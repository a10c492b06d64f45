// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/time_zone.h"

#include <cstdlib>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/gradebook/policy/deadline_rows.h"
#include "grading/gradebook/store/settings.h"
#include "grading/migrations/old_releases.h"
#include "grading/tables/times.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Abseil calls the machine's zone "/etc/localtime". Empty if no file has its real name.
std::string NameOfLocalZone() {
  std::error_code is_no_link;
  for (const std::string& path :
       {absl::LocalTimeZone().name(),
        std::filesystem::read_symlink("/etc/localtime", is_no_link).string(),
        Trimmed(ReadTextFile("/etc/timezone").value_or(""))}) {
    const std::vector<std::string> parts = absl::StrSplit(path, "zoneinfo/");
    const std::optional<absl::TimeZone> zone = ZoneNamed(parts.back());
    if (zone && ZoneText(*zone) == ZoneText()) return parts.back();
  }
  return "";
}

}  // namespace

absl::StatusOr<Remarks> UseTimeZone(const Course& course, const Store& store,
                                    const std::string& out_dir) {
  ASSIGN_OR_RETURN(const ZoneOfDeadlines table, ReadZoneOfDeadlines(out_dir));
  ASSIGN_OR_RETURN(const FolderSettings settings, ReadSettings(out_dir));
  const std::string stated = table.name.empty() ? course.grading.time_zone : table.name;
  std::string name = stated.empty() ? settings.time_zone : stated;
  if (name.empty()) {
    ASSIGN_OR_RETURN(name, ZoneOfOffsets(store.settings.time_zone, table.has_dates));
  }
  if (name.empty()) return Remarks();
  if (!ZoneNamed(name)) {
    return absl::FailedPreconditionError(
        absl::StrCat("this machine does not know the time zone ", name, "; install tzdata."));
  }
  const std::string of_machine = ZoneText();
  setenv("TZ", name.c_str(), 1);  // Abseil's LocalTimeZone() reads it at each call
  if (!stated.empty() || !table.has_dates || ZoneText() == of_machine) return Remarks();
  return Remarks{
      PrintedOnce(absl::StrCat("Times are read in this folder's zone, ", name,
                               ", and not in the machine's. To change it, ", kHowToNameZone))};
}

absl::Status RememberTimeZone(const std::string& out_dir) {
  return ChangeSettings(out_dir, [](FolderSettings* it) { it->time_zone = NameOfLocalZone(); });
}

}  // namespace grading
