// Part of Raftlab, under the MIT License (see LICENSE).
//
// Opens archives with libarchive: zip, 7z, rar, and tar with gzip, bzip2, xz or zstd. Only child
// processes use it, because a hostile archive may crash them.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ARCHIVE_READER_H_
#define RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ARCHIVE_READER_H_

#include <memory>
#include <string>

struct archive;
struct archive_entry;

namespace grading {

inline constexpr int kReaderCpuSeconds = 30;

// Limits the time, the memory and the rights of this process.
void LimitReader();

class ArchiveReader {
 public:
  // Sets the locale of the process to UTF-8, because libarchive drops all other names.
  ArchiveReader();

  // False if the bytes are no archive. The file or the bytes must outlive the reader.
  bool Open(int file);
  bool Open(const std::string& bytes);

  archive* get() const { return source_.get(); }

 private:
  std::unique_ptr<archive, int (*)(archive*)> source_;
};

// The entry's path in UTF-8, with '/' between its parts.
std::string PathOf(archive_entry* entry);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ARCHIVE_READER_H_
