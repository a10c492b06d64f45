// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/output_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

// Does the error show a path that the user cannot write, and no fault of the machine?
bool IsWrongPath(int error) {
  constexpr int kErrors[] = {ENOENT, ENOTDIR, ENAMETOOLONG, ELOOP, EACCES,
                             EPERM,  EROFS,   ETXTBSY,      ENXIO};
  return std::ranges::count(kErrors, error) > 0;
}

std::string TemporaryFor(const std::string& path) {
  return absl::StrCat(path, ".", getpid(), ".tmp");
}

int CreateTemporary(const std::string& temporary) {
  return open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
}

// Returns 0, or the value of errno. std::filesystem::create_directories() would take a folder that it
// cannot read for one that is absent, and then report another error.
int MakeFolders(const std::filesystem::path& path) {
  struct stat found = {};
  if (stat(path.c_str(), &found) == 0) return S_ISDIR(found.st_mode) ? 0 : ENOTDIR;
  if (errno != ENOENT) return errno;
  if (const int error = path.has_parent_path() ? MakeFolders(path.parent_path()) : 0) return error;
  return mkdir(path.c_str(), 0777) == 0 || errno == EEXIST ? 0 : errno;
}

bool HasNameOfInput(const std::filesystem::path& path) {
  constexpr std::string_view kNames[] = {"course.key", "course.toml", "course-link.json",
                                         "raftlab.json"};
  constexpr std::string_view kEndings[] = {".cc", ".cpp", ".cxx", ".h", ".hh", ".hpp"};
  return std::ranges::count(kNames, path.filename().string()) > 0 ||
         std::ranges::count(kEndings, path.extension().string()) > 0;
}

// The permissions that the group of a shared folder has there, or 0. A group that can merely read a
// folder is often that of all users, so it counts only if somebody has chosen it with the setgid bit.
// A new folder follows the one above it. handout/private.py has the same rule.
mode_t AccessOfGroup(const std::filesystem::path& folder) {
  struct stat found = {};
  if (stat(folder.c_str(), &found) != 0)
    return folder == "." || folder == "/" ? 0 : AccessOfGroup(FolderOfFile(folder));
  if ((found.st_mode & S_IWOTH) != 0) return 0;
  const bool passes_group_on = (found.st_mode & S_ISGID) != 0;
  const bool files_get_group = passes_group_on || found.st_gid == getegid();
  const bool is_for_writers = files_get_group && (found.st_mode & S_IWGRP) != 0;
  const bool is_for_readers = passes_group_on && (found.st_mode & S_IXOTH) == 0;
  return is_for_writers || is_for_readers ? found.st_mode & S_IRWXG : 0;
}

}  // namespace

absl::Status CheckIsNoInput(const std::string& option, const std::string& path,
                            const std::vector<std::string>& inputs) {
  namespace fs = std::filesystem;
  std::error_code is_absent;
  const fs::path real = fs::canonical(path, is_absent);
  if (!fs::is_regular_file(real, is_absent)) return absl::OkStatus();
  const auto contains_it = [&](const std::string& input) {
    const std::string place = fs::canonical(input, is_absent);
    return !is_absent && (real.string() + "/").starts_with(place + "/");
  };
  if (!HasNameOfInput(path) && !HasNameOfInput(real) && std::ranges::none_of(inputs, contains_it))
    return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      option, " ", path, " would replace a file that Raftlab reads; name another file."));
}

PrivateOutput::PrivateOutput(const std::string& folder)
    : earlier_mask_(umask((S_IRWXG | S_IRWXO) & ~AccessOfGroup(folder))) {}

PrivateOutput::~PrivateOutput() { umask(earlier_mask_); }

std::string FolderOfFile(const std::string& path) {
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  return folder.empty() ? "." : folder;
}

absl::StatusOr<OutputFile> OutputFile::Open(const std::string& option, const std::string& path) {
  const auto wrong = [&](const std::string& why) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot write ", option, " ", path, ": ", why,
                     "; name a file in a folder that you can write."));
  };
  const auto failure = [&](int error) {
    return IsWrongPath(error) ? wrong(std::strerror(error)) : FileError("write", path, error);
  };
  if (path.empty()) return wrong("the name is empty");
  struct stat found = {};
  const bool exists = stat(path.c_str(), &found) == 0;
  if (!exists && errno != ENOENT) return failure(errno);
  if (exists && S_ISDIR(found.st_mode)) return wrong("it is a folder");
  RETURN_IF_ERROR(CheckIsNoInput(option, path));
  const bool direct = exists && !S_ISREG(found.st_mode);
  if (exists && access(path.c_str(), W_OK) != 0) return failure(errno);
  const std::string temporary = direct ? "" : TemporaryFor(path);
  const int file = direct ? open(path.c_str(), O_WRONLY | O_CLOEXEC) : CreateTemporary(temporary);
  if (file < 0) return failure(errno);
  return OutputFile(path, temporary, file);
}

OutputFile::OutputFile(OutputFile&& other) noexcept
    : path_(std::move(other.path_)),
      temporary_(std::exchange(other.temporary_, "")),
      file_(std::exchange(other.file_, -1)) {}

OutputFile::~OutputFile() {
  if (file_ >= 0) close(file_);
  if (!temporary_.empty()) unlink(temporary_.c_str());
}

absl::Status OutputFile::Write(std::string_view text) {
  const auto error = [&] {
    return absl::InternalError(
        absl::StrCat("cannot write ", path_, ": ", std::strerror(errno), "."));
  };
  while (!text.empty()) {
    const ssize_t written = write(file_, text.data(), text.size());
    if (written < 0 && errno != EINTR) return error();
    if (written > 0) text.remove_prefix(static_cast<size_t>(written));
  }
  if (close(std::exchange(file_, -1)) != 0) return error();
  if (temporary_.empty()) return absl::OkStatus();
  if (std::rename(temporary_.c_str(), path_.c_str()) != 0) return error();
  temporary_.clear();
  return absl::OkStatus();
}

absl::Status OutputError(const char* verb, const std::string& path, int error) {
  const absl::Status fault = FileError(verb, path, error);
  return IsWrongPath(error) ? absl::InvalidArgumentError(fault.message()) : fault;
}

absl::Status WriteReport(const std::string& path, std::string_view text) {
  const std::string temporary = TemporaryFor(path);
  const int file = CreateTemporary(temporary);
  if (file < 0) return OutputError("write", path, errno);
  return OutputFile(path, temporary, file).Write(text);
}

absl::Status MakeFolder(const std::string& option, const std::string& path) {
  const int error = MakeFolders(path);
  if (error == 0) return absl::OkStatus();
  if (!IsWrongPath(error)) return FileError("make the folder", path, error);
  return absl::InvalidArgumentError(absl::StrCat("cannot make the folder ", option, " ", path, ": ",
                                                 std::strerror(error),
                                                 "; name one that you can write."));
}

}  // namespace runner
