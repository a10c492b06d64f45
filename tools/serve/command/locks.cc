// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/command/locks.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <boost/asio/ip/host_name.hpp>

#include "absl/strings/str_cat.h"

namespace serve {
namespace {

// The servers of a cluster that was just killed may still have their locks.
constexpr int kLockTries = 100;
constexpr useconds_t kLockPauseMicros = 20'000;

std::string LockFile(const std::string& data) {
  return absl::StrCat(data, "/lock-", boost::asio::ip::host_name());
}

absl::Status Taken(const std::string& detail) {
  return absl::FailedPreconditionError(absl::StrCat(
      "a cluster is already running (", detail, "): stop it, or give another --data and --port."));
}

}  // namespace

absl::Status Locks::LockData(const std::string& data) {
  const int file = open(LockFile(data).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  struct flock lock = {.l_type = F_WRLCK};
  if (file >= 0 && fcntl(file, F_SETLK, &lock) == 0) return absl::OkStatus();
  if (file >= 0 && (errno == EAGAIN || errno == EACCES)) {
    const std::optional<pid_t> holder = HolderOf(data);
    return Taken(holder ? absl::StrCat("process ", *holder) : "in " + data);
  }
  return absl::UnavailableError(
      absl::StrCat("cannot write to ", data, ": ", std::strerror(errno), "."));
}

std::optional<pid_t> Locks::HolderOf(const std::string& data) {
  const int file = open(LockFile(data).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::nullopt;
  struct flock lock = {.l_type = F_WRLCK};
  const bool is_known =
      fcntl(file, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_pid > 0;
  close(file);
  return is_known ? std::optional(lock.l_pid) : std::nullopt;
}

absl::Status Locks::LockDisk(const std::string& folder) {
  if (locked_.contains(folder)) return absl::OkStatus();
  const int file = open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (file < 0) return absl::OkStatus();
  // Some network file systems cannot lock a folder. There, the lock of the data folder must do.
  for (int tries = 1; flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; ++tries) {
    if (tries == kLockTries) return close(file), Taken("on " + folder);
    usleep(kLockPauseMicros);
  }
  locked_.insert(folder);
  return absl::OkStatus();
}

}  // namespace serve
