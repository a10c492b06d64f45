// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/files.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"

namespace serve {
namespace {

absl::Status Cannot(const char* verb, const std::string& path, int error = errno) {
  return {error == ENOENT ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
          absl::StrCat("cannot ", verb, " ", path, ": ", std::strerror(error), ".")};
}

class RealFile : public File {
 public:
  RealFile(std::string path, int flags)
      : path_(std::move(path)), file_(open(path_.c_str(), flags | O_CLOEXEC, 0644)) {}
  RealFile(const RealFile&) = delete;
  RealFile& operator=(const RealFile&) = delete;
  ~RealFile() override {
    if (file_ >= 0) close(file_);
  }

  int descriptor() const { return file_; }  // -1 if it could not be opened

  absl::Status Write(uint64_t at, std::string_view bytes) override {
    // Linux caches a long write in large pieces, and each later sync examines a whole piece.
    constexpr size_t kLongestWrite = 64 << 10;
    for (size_t done = 0; done < bytes.size();) {
      const ssize_t more =
          pwrite(file_, bytes.data() + done, std::min(bytes.size() - done, kLongestWrite),
                 static_cast<off_t>(at + done));
      if (more < 0 && errno != EINTR) return Cannot("write to", path_);
      if (more > 0) done += static_cast<size_t>(more);
    }
    return absl::OkStatus();
  }

  absl::Status Sync() override {
    return fdatasync(file_) == 0 ? absl::OkStatus() : Cannot("write to", path_);
  }

 private:
  const std::string path_;
  const int file_;
};

class MachineFiles : public Files {
 public:
  absl::StatusOr<std::string> Read(const std::string& path) override {
    const RealFile file(path, O_RDONLY | O_NONBLOCK);
    struct stat about {};
    if (file.descriptor() < 0 || fstat(file.descriptor(), &about) != 0) return Cannot("read", path);
    if (!S_ISREG(about.st_mode)) {
      return absl::UnavailableError(
          absl::StrCat("cannot read ", path, ": it is not a regular file."));
    }
    std::string bytes(static_cast<size_t>(about.st_size) + 1, '\0');
    for (size_t done = 0;;) {  // the file may grow meanwhile
      if (done == bytes.size()) bytes.resize(2 * done);
      const ssize_t more = read(file.descriptor(), &bytes[done], bytes.size() - done);
      if (more < 0 && errno != EINTR) return Cannot("read", path);
      if (more > 0) done += static_cast<size_t>(more);
      if (more != 0) continue;
      bytes.resize(done);
      return bytes;
    }
  }

  absl::StatusOr<std::unique_ptr<File>> Create(const std::string& path) override {
    auto file = std::make_unique<RealFile>(path, O_WRONLY | O_CREAT | O_TRUNC);
    if (file->descriptor() < 0) return Cannot("write to", path);
    return std::unique_ptr<File>(std::move(file));
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    return rename(from.c_str(), to.c_str()) == 0 ? absl::OkStatus() : Cannot("write to", to);
  }

  absl::Status Remove(const std::string& path) override {
    return remove(path.c_str()) == 0 ? absl::OkStatus() : Cannot("remove", path);
  }

  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
      names.push_back(entry->path().filename());
    }
    if (error) return Cannot("read", folder, error.value());
    std::ranges::sort(names);
    return names;
  }

  absl::Status MakeFolder(const std::string& folder) override {
    if (mkdir(folder.c_str(), 0755) == 0 || errno == EEXIST) return absl::OkStatus();
    return Cannot("write to", folder);
  }

  absl::Status SyncFolder(const std::string& folder) override {
    const RealFile file(folder, O_RDONLY | O_DIRECTORY);
    if (file.descriptor() >= 0 && fsync(file.descriptor()) == 0) return absl::OkStatus();
    // EINVAL and EROFS come from file systems without a sync, such as a read-only image.
    const bool is_closed = errno == EACCES || errno == EPERM || errno == EINVAL || errno == EROFS;
    const absl::Status status = Cannot("write to", folder);
    return is_closed ? absl::PermissionDeniedError(status.message()) : status;
  }
};

}  // namespace

Files* RealFiles() {
  static auto* files = new MachineFiles();
  return files;
}

absl::Status MakeFolders(Files* files, const std::string& folder) {
  const absl::Status there = files->List(folder).status();
  std::string parent = std::filesystem::path(folder).parent_path();
  if (parent.empty()) parent = ".";
  if (there.ok()) {
    // An earlier start may have ended before its sync. It has made no folder in a closed parent.
    const absl::Status synced = files->SyncFolder(parent);
    return absl::IsPermissionDenied(synced) ? there : synced;
  }
  if (!absl::IsNotFound(there) || parent == folder) return there;
  absl::Status status = MakeFolders(files, parent);
  if (status.ok()) status = files->MakeFolder(folder);
  return status.ok() ? files->SyncFolder(parent) : status;
}

}  // namespace serve
