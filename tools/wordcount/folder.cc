// Part of Raftlab, under the MIT License (see LICENSE).

#include "wordcount/folder.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace wordcount {
namespace {

// The error of the last system call.
absl::Status ErrorAt(const char* action, const std::string& path) {
  const absl::StatusCode code =
      errno == ENOENT ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable;
  return {code, absl::StrCat("cannot ", action, " ", path, ": ", std::strerror(errno))};
}

absl::Status WriteFile(const std::string& path, int flags, std::string_view bytes) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | flags, S_IRUSR | S_IWUSR);
  if (file < 0) return ErrorAt("write", path);
  absl::Status status;
  while (status.ok() && !bytes.empty()) {
    const ssize_t written = write(file, bytes.data(), bytes.size());
    if (written < 0) status = ErrorAt("write", path);
    if (written > 0) bytes.remove_prefix(static_cast<size_t>(written));
  }
  close(file);
  return status;
}

}  // namespace

absl::StatusOr<std::string> ReadWholeFile(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY);
  if (file < 0) return ErrorAt("read", path);
  absl::StatusOr<std::string> text = std::string();
  std::array<char, 1 << 16> buffer{};
  ssize_t count = 0;
  while ((count = read(file, buffer.data(), buffer.size())) > 0) {
    text->append(buffer.data(), static_cast<size_t>(count));
  }
  if (count < 0) text = ErrorAt("read", path);
  close(file);
  return text;
}

std::string Folder::PathOf(const std::string& name) const {
  return path_ / ("f" + absl::BytesToHexString(name));
}

absl::StatusOr<std::optional<std::string>> Folder::Read(const std::string& name) const {
  absl::StatusOr<std::string> text = ReadWholeFile(PathOf(name));
  if (text.ok()) return std::optional(*std::move(text));
  if (absl::IsNotFound(text.status())) return std::optional<std::string>();
  return text.status();
}

absl::StatusOr<std::vector<std::string>> Folder::List(const std::string& prefix) const {
  std::vector<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path_, error)) {
    // Debian 12's Abseil lacks the overload that replaces this one.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    std::string name = absl::HexStringToBytes(entry.path().filename().string().substr(1));
#pragma GCC diagnostic pop
    if (name.starts_with(prefix)) names.push_back(std::move(name));
  }
  if (error)
    return absl::UnavailableError("cannot list " + path_.string() + ": " + error.message());
  std::ranges::sort(names);
  return names;
}

absl::Status Folder::Write(const std::string& name, std::string_view bytes) const {
  return WriteFile(PathOf(name), O_TRUNC, bytes);
}

absl::Status Folder::Append(const std::string& name, std::string_view bytes) const {
  return WriteFile(PathOf(name), O_APPEND, bytes);
}

absl::StatusOr<bool> Folder::Rename(const std::string& from, const std::string& to) const {
  const std::string path = PathOf(from);
  if (std::rename(path.c_str(), PathOf(to).c_str()) == 0) return true;
  if (errno == ENOENT) return false;
  return ErrorAt("rename", path);
}

absl::StatusOr<bool> Folder::Remove(const std::string& name) const {
  const std::string path = PathOf(name);
  if (unlink(path.c_str()) == 0) return true;
  if (errno == ENOENT) return false;
  return ErrorAt("remove", path);
}

}  // namespace wordcount
