// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_releases.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/gradebook/policy/time_zone.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/times.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

struct FirstSettings {
  std::string free_days_order;
};
BOOST_DESCRIBE_STRUCT(FirstSettings, (), (free_days_order))

// Is a Grade::framework of this version or a later one? The first releases stored no version.
bool IsReleaseSince(const std::string& framework, int major, int minor) {
  const std::vector<std::string> fields = absl::StrSplit(framework, '.');
  if (fields.size() < 2) return false;
  std::pair<int, int> version;
  const bool is_version =
      absl::SimpleAtoi(fields[0], &version.first) && absl::SimpleAtoi(fields[1], &version.second);
  return is_version && version >= std::pair(major, minor);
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

// A student whose dates have changed since the last report matches under neither order.
bool SpendsDaysAsStored(const Grade& grade, const Store& store) {
  const auto stored = store.students.find(grade.submission);
  if (stored == store.students.end()) return false;
  const auto days = [](const Origin& it) { return std::tie(it.files, it.late_days, it.free_days); };
  return std::ranges::equal(grade.origins, stored->second.origins, {}, days, days);
}

}  // namespace

bool IsUploadOfOldIntake(const StoredResult& stored, const StoredResult& result,
                         const std::string& guessed_digest) {
  if (stored.stage() != result.stage() || stored.is_fault()) return false;
  const bool is_old = !IsReleaseSince(stored.framework, 0, 14);
  // Without such a finding, the old grader has taken the whole upload as it was. A new file is then new work.
  const bool was_changed = std::ranges::any_of(stored.findings, [](const Finding& it) {
    const std::set<std::string> kinds = {"left-out", "too-large", "build-folder", "renamed",
                                         "include"};
    return kinds.contains(it.kind);
  });
  return is_old && was_changed && stored.digest == guessed_digest;
}

absl::StatusOr<std::optional<FreeDaysOrder>> UnrecordedFreeDaysOrder(const std::string& out_dir,
                                                                     const Store& store) {
  constexpr FreeDaysOrder kOrderUpTo15 = FreeDaysOrder::kDeadline,
                          kOrderSince16 = FreeDaysOrder::kProtectTotal;
  const std::vector<std::string> releases = GradingReleases(store);
  if (releases.empty()) return kDefaultFreeDaysOrder;
  const auto is_since_16 = [](const std::string& it) { return IsReleaseSince(it, 0, 16); };
  if (std::ranges::any_of(releases, is_since_16)) return kOrderSince16;

  // A later release may have recounted these results with `export all`, which leaves its version in no
  // file. But it rewrites the class page, where 0.16.0 moved the total from the last columns to the front.
  const absl::StatusOr<std::string> page = ReadTextFile(out_dir + "/grades.html");
  if (absl::IsNotFound(page.status())) return std::nullopt;
  RETURN_IF_ERROR(page.status());
  constexpr char kFooterUpTo15[] = R"(<td colspan="3"></td></tr></tfoot>)";
  constexpr char kFooterSince16[] = R"(<td colspan="2"></td></tr></tfoot>)";
  if (absl::StrContains(*page, kFooterUpTo15)) return kOrderUpTo15;
  if (absl::StrContains(*page, kFooterSince16)) return kOrderSince16;
  return std::nullopt;
}

FreeDaysOrder RecountedFreeDaysOrder(const Store& store,
                                     absl::FunctionRef<ClassGrades(FreeDaysOrder)> count) {
  const auto reproduced_by = [&](FreeDaysOrder order) {
    return std::ranges::count_if(count(order).grades,
                                 [&](const Grade& it) { return SpendsDaysAsStored(it, store); });
  };
  // The results are of 0.15.0 or earlier, so the deadline order wins a tie.
  using enum FreeDaysOrder;
  return reproduced_by(kProtectTotal) > reproduced_by(kDeadline) ? kProtectTotal : kDeadline;
}

std::optional<FolderSettings> ReadFirstSettings(const std::string& text) {
  const auto first = labgob::ReadDocument<FirstSettings>("raftlab-settings-1", text);
  if (!first.ok()) return std::nullopt;
  return FolderSettings{first->free_days_order};
}

absl::StatusOr<std::string> ZoneOfOffsets(const std::string& offsets, bool has_dates) {
  if (offsets.empty() || offsets == ZoneText() || !has_dates) return "";
  const std::pair<std::string, std::string> seasons = absl::StrSplit(offsets, '/');
  if (seasons.first == seasons.second) return absl::StrCat("Fixed/UTC", seasons.first, ":00");
  return absl::InvalidArgumentError(
      absl::StrCat("deadlines.csv was last read in a time zone with the offsets ", offsets,
                   ", and this machine has ", ZoneText(), "; to name the zone, ", kHowToNameZone));
}

}  // namespace grading
