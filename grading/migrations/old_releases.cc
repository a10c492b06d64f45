// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_releases.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {

bool IsReleaseSince(const std::string& framework, int major, int minor) {
  const std::vector<std::string> fields = absl::StrSplit(framework, '.');
  if (fields.size() < 2) return false;
  std::pair<int, int> version;
  const bool is_version =
      absl::SimpleAtoi(fields[0], &version.first) && absl::SimpleAtoi(fields[1], &version.second);
  return is_version && version >= std::pair(major, minor);
}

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

absl::StatusOr<std::string> UnrecordedFreeDaysOrder(const std::string& out_dir,
                                                    const std::vector<std::string>& releases) {
  constexpr char kOrderUpTo15[] = "deadline", kOrderSince16[] = "protect-total";
  const auto is_since_16 = [](const std::string& it) { return IsReleaseSince(it, 0, 16); };
  if (std::ranges::any_of(releases, is_since_16)) return kOrderSince16;

  // A later release may have recounted these results with `export all`, which leaves its version in no
  // file. But it rewrites the class page, where 0.16.0 moved the total from the last columns to the front.
  const absl::StatusOr<std::string> page = ReadTextFile(out_dir + "/grades.html");
  if (absl::IsNotFound(page.status())) return "";
  RETURN_IF_ERROR(page.status());
  constexpr char kFooterUpTo15[] = R"(<td colspan="3"></td></tr></tfoot>)";
  constexpr char kFooterSince16[] = R"(<td colspan="2"></td></tr></tfoot>)";
  if (absl::StrContains(*page, kFooterUpTo15)) return kOrderUpTo15;
  if (absl::StrContains(*page, kFooterSince16)) return kOrderSince16;
  return "";
}

}  // namespace grading
