// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/source_stamp.h"

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>

namespace runner {
namespace {

std::optional<absl::Time> CtimeOf(const std::string& place) {
  struct stat found = {};
  if (stat(place.c_str(), &found) != 0) return std::nullopt;
  return absl::TimeFromTimespec(found.st_ctim);
}

}  // namespace

std::optional<std::string> SourceStamp::Read(const std::string& path) {
  // The top folder is left out, because other commands write their reports there.
  for (std::filesystem::path part = path; part.has_relative_path(); part = part.parent_path()) {
    const std::string place = PlaceOf(part);
    if (!ctimes_.try_emplace(place, CtimeOf(place)).second) break;
  }
  return DiskTree::Read(path);
}

bool SourceStamp::IsIntact(const std::vector<std::string>& inputs) const {
  for (const auto& [place, ctime] : ctimes_) {
    if (CtimeOf(place) != ctime) return false;
  }
  return std::ranges::all_of(inputs, [this](const std::string& place) {
    if (!place.starts_with('/')) return true;  // a name from the precompiled header
    const std::optional<absl::Time> ctime = CtimeOf(place);
    // A time in the future comes from a wrong clock, not from an edit.
    return ctime.has_value() && (*ctime < taken_ || *ctime > absl::Now());
  });
}

}  // namespace runner
