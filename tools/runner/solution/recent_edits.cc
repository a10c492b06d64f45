// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/recent_edits.h"

#include <algorithm>
#include <vector>

#include "runner/own_files.h"
#include "runner/solution/fields.h"

namespace grading {

absl::StatusOr<std::set<std::string>> NoteEdits(const std::string& record, const std::string& lab,
                                                const Texts& texts) {
  constexpr size_t kMostRecent = 2;
  const Fields old = Fields::Read(record);
  const std::vector<std::string> known = old.All("source");
  Fields now;
  std::set<std::string> changed;
  for (const auto& [path, text] : texts) {
    if (TopFolderOf(path) != lab || !IsSource(path)) continue;
    const std::string version = FingerprintOf(text) + " " + path;
    now.Add("source", version);
    if (std::ranges::count(known, version) == 0) changed.insert(path);
  }
  // If many sources change at once, as in a first build or after `git pull`, none of them stands out.
  std::vector<std::string> recent;
  if (changed.size() <= kMostRecent) recent.assign(changed.begin(), changed.end());
  for (const std::string& path : old.All("recent")) {
    if (recent.size() < kMostRecent && !changed.contains(path)) recent.push_back(path);
  }
  for (const std::string& path : recent) now.Add("recent", path);
  if (absl::Status status = now.Write(record); !status.ok()) return status;
  changed.insert(recent.begin(), recent.end());
  return changed;
}

}  // namespace grading
