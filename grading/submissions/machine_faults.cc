// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/machine_faults.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

#include "absl/strings/str_cat.h"

namespace grading {

absl::Status CheckRoom(const std::string& folder, int64_t bytes) {
  std::string path = folder + "/room-XXXXXX";
  const int file = mkostemp(path.data(), O_CLOEXEC);
  const int error = file < 0 ? errno : posix_fallocate(file, 0, bytes);
  if (file >= 0) {
    close(file);
    unlink(path.c_str());
  }
  if (error == 0) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("this machine cannot write to ", folder, ": ",
                                             std::generic_category().message(error), "."));
}

bool BlamesTheMachine(std::string_view output) {
  constexpr std::array kComplaints = {"No space left on device",
                                      "Disk quota exceeded",
                                      "Input/output error",
                                      "Read-only file system",
                                      "Too many open files in system",
                                      "Resource temporarily unavailable",
                                      "Killed signal terminated program"};
  return std::ranges::any_of(kComplaints,
                             [&](const char* words) { return output.find(words) != output.npos; });
}

}  // namespace grading
