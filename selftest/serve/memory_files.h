// Part of Raftlab, under the MIT License (see LICENSE).
//
// A file system in memory. It knows which files and names are not synced yet, and can fail on purpose.

#ifndef RAFTLAB_SELFTEST_SERVE_MEMORY_FILES_H_
#define RAFTLAB_SELFTEST_SERVE_MEMORY_FILES_H_

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "serve/disk/files.h"

namespace serve {

class MemoryFiles : public Files {
 public:
  struct Entry {
    bool is_folder = false;
    std::string bytes;
    std::string synced;  // the bytes at the last sync
  };
  // By absolute path.
  std::map<std::string, std::shared_ptr<Entry>> entries = {{"/", NewEntry(true)}};
  std::set<std::string> unsynced_folders;
  int changes_left = -1;  // then all changes fail; -1: never

  std::string& At(const std::string& path) { return entries.at(path)->bytes; }
  void Put(const std::string& path, const std::string& bytes) {
    entries[path] = NewEntry(false);
    At(path) = bytes;
  }
  void RemoveAll(const std::string& path) {
    std::erase_if(entries, [&](const auto& entry) { return IsWithin(entry.first, path); });
  }
  std::map<std::string, std::string> Everything() const {
    std::map<std::string, std::string> all;
    for (const auto& [path, entry] : entries) all[path] = entry->bytes;
    return all;
  }

  absl::StatusOr<std::string> Read(const std::string& path) override {
    if (!entries.contains(path)) return absl::NotFoundError(path);
    return At(path);
  }
  absl::StatusOr<std::unique_ptr<File>> Create(const std::string& path) override {
    if (absl::Status status = ChangeName(path); !status.ok()) return status;
    Put(path, "");
    return std::unique_ptr<File>(new MemoryFile(this, entries[path]));
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    if (absl::Status status = ChangeName(to); !status.ok()) return status;
    for (const auto& [path, entry] : std::map(entries)) {
      if (IsWithin(path, from)) entries[to + path.substr(from.size())] = entry;
    }
    RemoveAll(from);
    return absl::OkStatus();
  }
  absl::Status Remove(const std::string& path) override {
    const std::string name = path.ends_with('/') ? ParentOf(path) : path;
    if (absl::Status status = ChangeName(name); !status.ok()) return status;
    unsynced_folders.erase(name);
    return entries.erase(name) > 0 ? absl::OkStatus() : absl::NotFoundError(path);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    if (!entries.contains(folder)) return absl::NotFoundError(folder);
    std::vector<std::string> names;
    for (const auto& [path, entry] : entries) {
      if (path != "/" && ParentOf(path) == folder)
        names.push_back(path.substr(path.rfind('/') + 1));
    }
    return names;
  }
  absl::Status MakeFolder(const std::string& folder) override {
    if (absl::Status status = ChangeName(folder); !status.ok()) return status;
    entries.emplace(folder, NewEntry(true));
    return absl::OkStatus();
  }
  absl::Status SyncFolder(const std::string& folder) override {
    if (absl::Status status = CountChange(); !status.ok()) return status;
    unsynced_folders.erase(folder);
    return absl::OkStatus();
  }

 private:
  class MemoryFile : public File {
   public:
    MemoryFile(MemoryFiles* files, std::shared_ptr<Entry> entry)
        : files_(files), entry_(std::move(entry)) {}
    absl::Status Write(uint64_t at, std::string_view bytes) override {
      if (absl::Status status = files_->CountChange(); !status.ok()) return status;
      entry_->bytes.replace(at, bytes.size(), bytes);
      return absl::OkStatus();
    }
    absl::Status Sync() override {
      if (absl::Status status = files_->CountChange(); !status.ok()) return status;
      entry_->synced = entry_->bytes;
      return absl::OkStatus();
    }

   private:
    MemoryFiles* const files_;
    const std::shared_ptr<Entry> entry_;
  };

  static std::shared_ptr<Entry> NewEntry(bool is_folder) {
    return std::make_shared<Entry>(Entry{.is_folder = is_folder});
  }
  static std::string ParentOf(const std::string& path) {
    return path.substr(0, std::max<size_t>(1, path.rfind('/')));
  }
  static bool IsWithin(const std::string& path, const std::string& folder) {
    return path == folder || path.starts_with(folder + "/");
  }
  absl::Status CountChange() {
    if (changes_left == 0) return absl::UnavailableError("the disk is full.");
    if (changes_left > 0) --changes_left;
    return absl::OkStatus();
  }
  absl::Status ChangeName(const std::string& path) {
    if (!entries.contains(ParentOf(path))) return absl::NotFoundError(path);
    absl::Status status = CountChange();
    if (status.ok()) unsynced_folders.insert(ParentOf(path));
    return status;
  }
};

}  // namespace serve

#endif  // RAFTLAB_SELFTEST_SERVE_MEMORY_FILES_H_
