// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <archive.h>
#include <archive_entry.h>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <string>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/entries/archive_reader.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/folders.h"
#include "labgob/labgob.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "sim/isolation/fair_clock.h"

namespace grading {
namespace {

constexpr size_t kMostReport = size_t{128} << 20;  // bytes, for all paths and contents
constexpr int kDeepestArchive = 4;

std::string TextOr(const char* text, const char* otherwise) {
  return text == nullptr ? otherwise : text;
}

// The counts over an archive and all archives in it.
struct ReadSoFar {
  int entries = 0;
  int contents = 0;
  int archives = 0;
};

// Reads one archive. It runs in a child process, because a hostile archive may crash it.
class Reader {
 public:
  Reader(Wanted wanted, int depth, ReadSoFar* all, Entries* entries)
      : wanted_(wanted), depth_(depth), all_(all), entries_(entries) {}

  void Read(int file) { ReadEntries(source_.Open(file)); }

 private:
  void ReadEntries(bool is_open) {
    if (!is_open) return NotAnArchive();
    while (!entries_->broken) {
      archive_entry* entry = nullptr;
      const int result = archive_read_next_header(source_.get(), &entry);
      if (result == ARCHIVE_EOF) break;
      if (result < ARCHIVE_WARN) return seen_ == 0 ? NotAnArchive() : Damaged();
      ++seen_;
      const std::string path = PathOf(entry);
      if (const std::string folder = BuildFolderOf(path); !folder.empty()) {
        if (entries_->build_folders.size() < kMostEntries) entries_->build_folders.insert(folder);
        if (!wanted_(path)) continue;
      }
      if (++all_->entries > kMostEntries) {
        return Break("too-many", absl::StrCat("it has more than ", kMostEntries, " entries"),
                     entries_);
      }
      One(path, entry);
    }
    if (seen_ == 0 && !entries_->broken) Break("empty", "its archive is empty", entries_);
  }

  void NotAnArchive() {
    Break("no-archive",
          absl::StrCat("it is not a readable archive (",
                       PlainText(TextOr(archive_error_string(source_.get()), "unknown")),
                       "); use a .tar.gz or a .zip"),
          entries_);
  }
  void Damaged() {
    Break("damaged",
          absl::StrCat("its archive is damaged after ", Plural(seen_, "file"), " (",
                       PlainText(TextOr(archive_error_string(source_.get()), "unknown")), ")"),
          entries_);
  }

  void One(const std::string& path, archive_entry* from) {
    Entry entry = {.path = path};
    const mode_t type = archive_entry_filetype(from);
    if (archive_entry_hardlink(from) != nullptr) {
      entry.kind = Entry::Kind::kHardLink;
      entry.target = archive_entry_hardlink(from);
    } else if (type == AE_IFLNK) {
      entry.kind = Entry::Kind::kSymlink;
      entry.target = TextOr(archive_entry_symlink(from), "?");
    } else if (type != AE_IFREG && type != AE_IFDIR) {
      entry.kind = Entry::Kind::kOther;
    }
    entry.path.resize(std::min(entry.path.size(), kLongestPath + 1));  // longer paths are refused
    entry.target.resize(std::min(entry.target.size(), kLongestPath));
    if (archive_entry_is_encrypted(from) != 0) {
      return Break("encrypted", "its archive is protected by a password", entries_);
    }
    if (type == AE_IFDIR) return;
    if (entry.kind == Entry::Kind::kFile && HasArchiveSuffix(path)) {
      const bool is_too_deep = depth_ >= kDeepestArchive;
      if (!is_too_deep && ++all_->archives <= kMostInnerArchives) return InnerArchive(&entry);
      SkipInnerArchive(entry.path,
                       is_too_deep ? absl::StrCat(kDeepestArchive, " archives inside each other")
                                   : InnerArchivesLimit(),
                       entries_);
    }
    if (entry.kind == Entry::Kind::kFile && all_->contents < kMostContents && wanted_(path)) {
      entry.content = Data(LargestContentOf(path), &entry);
      ++all_->contents;
    }
    entries_->entries.push_back(std::move(entry));
  }

  void InnerArchive(Entry* entry) {
    Entries inner;
    if (const std::optional<std::string> bytes = Data(kLargestPacked, entry)) {
      Reader reader(wanted_, depth_ + 1, all_, &inner);
      reader.ReadEntries(reader.source_.Open(*bytes));
    } else {
      Break("too-large", absl::StrCat("it has more than ", kLargestPacked >> 20, " MiB"), &inner);
    }
    AddInnerArchive(entry->path, std::move(inner), entries_);
  }

  // The content of the entry, if it has at most `most` bytes. Only the data show its real size.
  std::optional<std::string> Data(int64_t most, Entry* entry) {
    std::string content;
    while (true) {
      const void* block = nullptr;
      size_t length = 0;
      la_int64_t offset = 0;
      const int result = archive_read_data_block(source_.get(), &block, &length, &offset);
      if (result == ARCHIVE_EOF) return content;
      if (result < ARCHIVE_WARN) break;
      entry->bytes = offset + static_cast<int64_t>(length);
      if (entry->bytes > most) return std::nullopt;
      content.resize(static_cast<size_t>(offset));  // fills the holes of a sparse file
      content.append(static_cast<const char*>(block), length);
    }
    Damaged();
    return std::nullopt;
  }

  Wanted wanted_;
  const int depth_;  // the number of archives around this one
  ReadSoFar* all_;
  Entries* entries_;
  ArchiveReader source_;
  int seen_ = 0;
};

// Runs in the child process and returns its exit code.
int ReadAndReport(int file, Wanted wanted) {
  LimitReader();
  Entries entries;
  ReadSoFar all;
  Reader(wanted, 0, &all, &entries).Read(file);
  const std::string report = labgob::Encode(entries);
  for (size_t sent = 0; sent < report.size();) {
    const ssize_t written = write(STDOUT_FILENO, report.data() + sent, report.size() - sent);
    if (written <= 0) return 1;
    sent += static_cast<size_t>(written);
  }
  return 0;
}

absl::StatusOr<Entries> ReadOpenArchive(int file, Wanted wanted, sim::FairClock* clock) {
  ASSIGN_OR_RETURN(Child child, Child::Start([&] { return ReadAndReport(file, wanted); }));
  std::string report;
  const absl::Duration deadline = clock->elapsed() + absl::Seconds(10 * kReaderCpuSeconds);
  while (child.Wait(sim::FairClock::kInterval, false, &report) != Child::Event::kEnd) {
    if (InterruptSignal() != 0) return absl::CancelledError("was interrupted");
    if (clock->Watch(child.pid()) > deadline || report.size() > kMostReport) break;
  }
  Entries entries;
  const bool too_much = report.size() > kMostReport;
  const std::string end = child.Reap();
  if (end.empty() && !too_much) {
    ASSIGN_OR_RETURN(entries, labgob::Decode<Entries>(report));
    entries.git =
        ChosenCommit();  // the child has parsed untrusted bytes, so it must not date the work
    return entries;
  }
  Break("damaged",
        absl::StrCat("the reader of its archive, which may use ", kReaderCpuSeconds,
                     " s of CPU time, ", too_much ? "said too much" : end),
        &entries);
  return entries;
}

}  // namespace

absl::StatusOr<Entries> ReadArchive(const std::string& path, Wanted wanted) {
  const auto broken = [](const char* kind, const std::string& why) {
    Entries entries;
    Break(kind, why, &entries);
    return entries;
  };
  const int file = open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  if (file < 0 && errno != ENOENT && errno != ELOOP) return FileError("read", path, errno);
  if (file < 0)
    return broken("unreadable", absl::StrCat("it cannot be opened: ", std::strerror(errno)));
  const absl::Cleanup close_it = [file] { close(file); };
  struct stat found = {};
  if (fstat(file, &found) != 0) return FileError("read", path, errno);
  if (!S_ISREG(found.st_mode)) return broken("no-archive", "it is neither a file nor a folder");
  if (found.st_size == 0) return broken("empty", "its file is empty");
  sim::FairClock clock;
  absl::StatusOr<Entries> read = ReadOpenArchive(file, wanted, &clock);
  if (!read.ok() || read->findings.empty()) return read;
  // To libarchive, a disk that fails looks like a damaged archive. The failure may have passed, so
  // the archive gets a second try, unless it has used up the reader's time.
  RETURN_IF_ERROR(CheckReadable(path));
  const bool has_time = clock.elapsed() < absl::Seconds(kReaderCpuSeconds) / 2;
  return has_time && lseek(file, 0, SEEK_SET) == 0 ? ReadOpenArchive(file, wanted, &clock) : read;
}

}  // namespace grading
