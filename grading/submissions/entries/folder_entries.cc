// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cerrno>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <memory>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/text.h"
#include "runner/documents/documents.h"
#include "runner/system/files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

class Walk {
 public:
  Walk(const std::string& root, Wanted wanted, BuildFolders build_folders, Entries* entries)
      : root_(root), wanted_(wanted), build_folders_(build_folders), entries_(entries) {}

  // `folder` is open. The walk closes it.
  void Folder(int folder, const std::string& path, int depth) {
    if (depth > kDeepestFolder) {
      close(folder);
      return Break("too-deep", absl::StrCat("its folders are more than ", kDeepestFolder, " deep"),
                   entries_);
    }
    for (const std::string& name : Names(folder, path)) {
      if (entries_->broken) break;
      if (++seen_ > kMostEntries) {
        Break("too-many", absl::StrCat("it has more than ", kMostEntries, " files"), entries_);
        break;
      }
      One(folder, name, path.empty() ? name : absl::StrCat(path, "/", name), depth);
    }
    close(folder);
  }

  // The first file or folder that could not be read. It is not missing, so no grade may rest on it.
  const absl::Status& status() const { return status_; }

 private:
  // Sorted by their bytes, independent of the file system's order.
  std::vector<std::string> Names(int folder, const std::string& path) {
    std::vector<std::string> names;
    const int copy = openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const std::unique_ptr<DIR, int (*)(DIR*)> list(copy < 0 ? nullptr : fdopendir(copy), closedir);
    if (list == nullptr) {
      Unreadable(path);
      return names;
    }
    errno = 0;  // only errno tells an error from the end of the list
    while (const dirent* entry = readdir(list.get())) {
      const std::string_view name = entry->d_name;
      if (name != "." && name != ".." && name != ".git") names.emplace_back(name);
      errno = 0;
      if (names.size() > static_cast<size_t>(kMostEntries)) break;
    }
    if (errno != 0) Unreadable(path);
    Sort(names);
    return names;
  }

  void One(int folder, const std::string& name, const std::string& path, int depth) {
    struct stat found = {};
    if (fstatat(folder, name.c_str(), &found, AT_SYMLINK_NOFOLLOW) != 0) return Unreadable(path);
    const std::string asked = S_ISDIR(found.st_mode) ? path + "/" : path;
    const std::string build = build_folders_ == BuildFolders::kSkip ? BuildFolderOf(asked) : "";
    if (!build.empty()) {
      entries_->build_folders.insert(build);
      if (!wanted_(asked)) return;
    }
    if (S_ISDIR(found.st_mode)) {
      const int inner =
          openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
      return inner < 0 ? Unreadable(path) : Folder(inner, path, depth + 1);
    }
    Entry entry = {.path = path, .kind = Entry::Kind::kOther};
    if (S_ISLNK(found.st_mode)) {
      entry.kind = Entry::Kind::kSymlink;
      char target[kLongestPath];
      const ssize_t length = readlinkat(folder, name.c_str(), target, sizeof(target));
      if (length > 0) entry.target.assign(target, static_cast<size_t>(length));
    } else if (S_ISREG(found.st_mode)) {
      entry.kind = Entry::Kind::kFile;
      entry.bytes = found.st_size;
      if (found.st_size <= LargestContentOf(path) && wanted_(path)) {
        entry.content = ReadRegularFile(folder, name, LargestContentOf(path));
        if (!entry.content.has_value()) Unreadable(path);
      }
    }
    entries_->entries.push_back(std::move(entry));
  }

  void Unreadable(const std::string& path) {
    const int error = errno;
    status_.Update(FileError("read", absl::StrCat(root_, "/", path), error));
  }

  const std::string& root_;
  absl::Status status_;
  Wanted wanted_;
  const BuildFolders build_folders_;
  Entries* entries_;
  int seen_ = 0;
};

}  // namespace

int64_t LargestContentOf(std::string_view path) {
  return std::max(kLargestFile, SizeLimitOf(path));
}

void Break(const std::string& kind, const std::string& text, Entries* entries) {
  entries->broken = true;
  entries->findings.push_back({.severity = Finding::Severity::kError,
                               .kind = kind,
                               .text = absl::StrCat("The submission was not taken: ", text, ".")});
}

void SkipInnerArchive(const std::string& archive, const std::string& limit, Entries* entries) {
  // One finding is enough for any number of archives.
  const std::string why = absl::StrCat(" was not opened: the limit is ", limit, ".");
  const auto is_same = [&](const Finding& it) { return it.text.ends_with(why); };
  if (std::ranges::any_of(entries->findings, is_same)) return;
  entries->findings.push_back({.kind = "too-many", .text = Quoted(archive) + why});
}

void AddInnerArchive(const std::string& archive, Entries inner, Entries* entries) {
  for (Finding& finding : inner.findings) {
    absl::StrReplaceAll({{"The submission was", Quoted(archive) + " was"}}, &finding.text);
    finding.severity = std::min(finding.severity, Finding::Severity::kWarning);
    entries->findings.push_back(std::move(finding));
  }
  if (inner.broken) return;
  if (entries->git.commit.empty()) entries->git = std::move(inner.git);
  for (Entry& entry : inner.entries) {
    // Windows writes backslashes, and they count only in a path without slashes.
    if (entry.path.find('/') == std::string::npos) std::ranges::replace(entry.path, '\\', '/');
    entry.path = absl::StrCat(archive, "/", entry.path);
    entry.archive = entry.archive.empty() ? archive : absl::StrCat(archive, "/", entry.archive);
    entries->entries.push_back(std::move(entry));
  }
  for (const std::string& folder : inner.build_folders) {
    entries->build_folders.insert(absl::StrCat(archive, "/", folder));
  }
}

absl::StatusOr<Entries> ReadFolder(const std::string& path, Wanted wanted,
                                   BuildFolders build_folders) {
  Entries entries;
  const int folder = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (folder < 0) return FileError("read", path, errno);
  Walk walk(path, wanted, build_folders, &entries);
  walk.Folder(folder, "", 0);
  RETURN_IF_ERROR(walk.status());
  return entries;
}

absl::StatusOr<Entries> ReadLoose(const std::vector<LooseFile>& files, Wanted wanted) {
  Entries entries;
  for (const LooseFile& file : files) {
    std::error_code error;
    Entry entry{.path = file.name};
    entry.bytes = static_cast<int64_t>(std::filesystem::file_size(file.path, error));
    if (error) return FileError("read", file.path, error.value());
    if (wanted(file.name) && entry.bytes <= LargestContentOf(file.name)) {
      entry.content = ReadRegularFile(AT_FDCWD, file.path, LargestContentOf(file.name));
      const bool is_link = !entry.content && errno == ELOOP;  // which is never followed
      if (!entry.content && !is_link) return FileError("read", file.path, errno);
    }
    entries.entries.push_back(std::move(entry));
  }
  return entries;
}

}  // namespace grading
