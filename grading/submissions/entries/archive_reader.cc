// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/entries/archive_reader.h"

#include <algorithm>
#include <archive.h>
#include <archive_entry.h>
#include <clocale>
#include <grp.h>
#include <sys/resource.h>
#include <unistd.h>

#include "grading/model/runner_names.h"
#include "grading/tables/text.h"
#include "runner/system/sandbox.h"

namespace grading {

void LimitReader() {
  const auto limit = [](__rlimit_resource what, rlim_t most) {
    const rlimit both = {.rlim_cur = most, .rlim_max = most};
    setrlimit(what, &both);
  };
  limit(RLIMIT_CPU, kReaderCpuSeconds);
  limit(RLIMIT_CORE, 0);
  limit(RLIMIT_FSIZE, 0);
#ifndef __SANITIZE_ADDRESS__  // AddressSanitizer reserves terabytes
  limit(RLIMIT_AS, rlim_t{2} << 30);
#endif
  if (geteuid() != 0) return;
  if (setgroups(0, nullptr) != 0 || setresgid(kSandboxUser, kSandboxUser, kSandboxUser) != 0 ||
      setresuid(kSandboxUser, kSandboxUser, kSandboxUser) != 0) {
    _exit(126);
  }
}

ArchiveReader::ArchiveReader() : source_(archive_read_new(), archive_read_free) {
  (void)std::setlocale(LC_CTYPE, "C.UTF-8");
  archive_read_support_format_tar(get());
  archive_read_support_format_zip(get());
  archive_read_support_format_7zip(get());
  archive_read_support_format_rar(get());
  archive_read_support_format_rar5(get());
  archive_read_support_filter_gzip(get());
  archive_read_support_filter_bzip2(get());
  archive_read_support_filter_xz(get());
  archive_read_support_filter_zstd(get());
}

bool ArchiveReader::Open(int file) {
  constexpr int kBytesAtOnce = 1 << 16;
  return archive_read_open_fd(get(), file, kBytesAtOnce) >= ARCHIVE_WARN;
}

bool ArchiveReader::Open(const std::string& bytes) {
  return archive_read_open_memory(get(), bytes.data(), bytes.size()) >= ARCHIVE_WARN;
}

std::string PathOf(archive_entry* entry) {
  const char* bytes = archive_entry_pathname(entry);
  if (bytes == nullptr) bytes = archive_entry_pathname_utf8(entry);
  // A zip that does not declare UTF-8 has the code page of DOS (PKWARE's APPNOTE, appendix D).
  std::string path = Utf8Or(bytes == nullptr ? "?" : bytes, "ibm-437");
  if (path.find('/') == path.npos) std::ranges::replace(path, '\\', '/');
  return path;
}

}  // namespace grading
