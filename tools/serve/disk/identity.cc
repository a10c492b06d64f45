// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/identity.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace serve {

std::string ServerName(int server) { return absl::StrCat("n", server); }

absl::Status CheckFellow(const Identity& own, const Identity& other) {
  if (!other.is_whole() || other.cluster != own.cluster || other.lab != own.lab ||
      other.members.size() != own.members.size() || other.self == own.self) {
    return absl::PermissionDeniedError(
        "it belongs to another cluster, or was started with other options");
  }
  const std::string witness = ServerName(other.self);
  const Member& known = other.members[static_cast<size_t>(own.self)];
  if (known.disk != 0 && known.disk != own.own().disk) {
    return absl::DataLossError(absl::StrCat("is not the disk that ", witness, " knows"));
  }
  if (known.start != 0 && std::ranges::count(own.starts, known.start) == 0) {
    return absl::DataLossError(absl::StrCat("is an old copy: ", witness, " knows a later start"));
  }
  for (size_t i = 0; i < own.members.size(); ++i) {
    const uint64_t ours = own.members[i].disk;
    const uint64_t theirs = other.members[i].disk;
    if (ours == 0 || theirs == 0 || ours == theirs) continue;
    return absl::PermissionDeniedError(absl::StrCat(
        "in its cluster, ", ServerName(static_cast<int>(i)), " has another disk than in this one"));
  }
  return absl::OkStatus();
}

void LearnFrom(const Identity& other, Identity* own) {
  for (size_t i = 0; i < own->members.size(); ++i) {
    if (own->members[i].disk == 0) own->members[i].disk = other.members[i].disk;
  }
  own->members[static_cast<size_t>(other.self)].start = other.own().start;
}

}  // namespace serve
