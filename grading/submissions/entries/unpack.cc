// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/entries/unpack.h"

#include <algorithm>
#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <set>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/downloads.h"
#include "grading/submissions/entries/archive_reader.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/plain_files.h"
#include "grading/tables/folders.h"
#include "runner/own_files.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

// A child process reports texts that each end in a zero byte.
void ReportText(const std::string& text) {
  [[maybe_unused]] const ssize_t written = write(STDOUT_FILENO, text.c_str(), text.size() + 1);
}

struct ChildReport {
  std::vector<std::string> texts;
  bool is_whole = false;  // the child has read the archive to its end
};

// Calls `prepare` in a child process, and then `take` for each entry of the archive.
absl::StatusOr<ChildReport> ForEachEntry(const std::string& path, absl::FunctionRef<void()> prepare,
                                         absl::FunctionRef<void(archive*, archive_entry*)> take) {
  const int file = open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (file < 0) return FileError("read", path, errno);
  const absl::Cleanup close_it = [&] { close(file); };
  const auto read_entries = [&] {
    ArchiveReader source;
    prepare();
    archive_entry* entry = nullptr;
    int result = source.Open(file) ? ARCHIVE_OK : ARCHIVE_FATAL;
    while (result > ARCHIVE_FATAL) {
      result = archive_read_next_header(source.get(), &entry);
      if (result == ARCHIVE_EOF) return 0;
      if (result < ARCHIVE_WARN) break;
      take(source.get(), entry);
    }
    return 1;
  };
  ASSIGN_OR_RETURN(Child child, Child::Start(read_entries));
  std::string output;
  while (child.Wait(absl::Milliseconds(100), false, &output) != Child::Event::kEnd) {
    if (InterruptSignal() != 0) return absl::CancelledError("interrupted");
  }
  return ChildReport{.texts = absl::StrSplit(output, absl::ByChar('\0'), absl::SkipEmpty()),
                     .is_whole = child.Reap().empty()};
}

// The normal paths of the archive's entries. That of a folder ends in '/'.
absl::StatusOr<ChildReport> ListEntries(const std::string& path) {
  return ForEachEntry(path, LimitReader, [](archive*, archive_entry* entry) {
    const std::optional<std::string> name = NormalPath(PathOf(entry));
    if (!name || IsJunk(*name + "/") || IsJunk(*name) || !BuildFolderOf(*name).empty()) return;
    ReportText(*name + (archive_entry_filetype(entry) == AE_IFDIR ? "/" : ""));
  });
}

// Writes the entry below `folder`. Returns the reason if that is not possible. A damaged file stays
// empty, so that its student gets a grade that needs a review.
std::string Extract(archive* source, archive_entry* entry, const fs::path& folder) {
  const auto type = archive_entry_filetype(entry);
  const std::string given = PathOf(entry);
  const std::optional<std::string> name = NormalPath(given);
  if (!name) return type == AE_IFDIR ? "" : "its path is too long, or leads out of the download";
  if (IsJunk(*name)) return "";
  std::error_code error;
  // A solution may include a header from a folder with the name of a build.
  const std::string build = BuildFolderOf(*name);
  const bool is_needless = !build.empty() && (build.ends_with(".git/") || !IsHeader(*name));
  if (is_needless || type == AE_IFDIR) {
    // An empty .git would be taken for a repository.
    if (!build.ends_with(".git/") && LastPart(*name) != ".git") {
      fs::create_directories(folder / (build.empty() ? *name : build), error);
    }
    return "";
  }
  if (type != AE_IFREG || archive_entry_hardlink(entry) != nullptr)
    return "it is not a regular file";
  const fs::path path = folder / *name;
  fs::create_directories(path.parent_path(), error);
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
  if (file < 0) return std::error_code(errno, std::generic_category()).message();
  const absl::Cleanup close_it = [&] { close(file); };
  if (archive_read_data_into_fd(source, file) == ARCHIVE_OK) {
    const timespec dates[] = {{.tv_nsec = UTIME_OMIT}, {.tv_sec = archive_entry_mtime(entry)}};
    futimens(file, dates);
    return "";
  }
  fs::resize_file(path, 0, error);
  const std::string cause = std::generic_category().message(archive_errno(source));
  if (BlamesTheMachine(cause)) return cause;
  const char* why = archive_error_string(source);
  return why == nullptr ? "it is damaged" : why;
}

// libarchive reads a zip without its end as far as it goes, and reports no error between entries.
bool IsCutZip(const std::string& path) {
  constexpr size_t kEndRecord = 22;  // bytes; the last two are the length of a comment
  constexpr std::streamoff kLongestEnd = kEndRecord + 65'535;
  std::ifstream file(path, std::ios::binary);
  if (file.get() != 'P' || file.get() != 'K') return false;
  const std::streamoff size = file.seekg(0, std::ios::end).tellg();
  file.seekg(std::max<std::streamoff>(0, size - kLongestEnd));
  std::string end(kLongestEnd, '\0');
  end.resize(static_cast<size_t>(file.read(end.data(), kLongestEnd).gcount()));
  // An archive inside has an end record too, but that one does not end the file.
  const size_t record = end.rfind("PK\x05\x06");
  if (record == end.npos || end.size() < record + kEndRecord) return true;
  const auto byte = [&](size_t i) { return static_cast<unsigned char>(end[record + i]); };
  const size_t comment_end = record + kEndRecord + byte(20) + (size_t{byte(21)} << 8);
  return end.find_first_not_of('\0', comment_end) != end.npos;
}

std::vector<std::string> FirstParts(const std::vector<std::string>& paths) {
  std::set<std::string> parts;
  for (const std::string& path : paths) parts.insert(path.substr(0, path.find('/')));
  std::erase_if(parts, [](const std::string& part) { return part.empty() || part[0] == '.'; });
  return {parts.begin(), parts.end()};
}

// Removes the folders that are around everything from `paths`, and returns them: "export/".
std::string RemoveRoot(std::vector<std::string>* paths) {
  std::string root;
  while (true) {
    const std::vector<std::string> entries = FirstParts(*paths);
    if (entries.size() != 1 || StudentsInDownload(entries) > 0) return root;
    const std::string folder = entries[0] + "/";
    const auto is_inside = [&](const std::string& path) { return path.starts_with(folder); };
    if (std::ranges::none_of(*paths, is_inside)) return root;
    std::erase_if(*paths, std::not_fn(is_inside));
    for (std::string& path : *paths) path.erase(0, folder.size());
    root += folder;
  }
}

absl::Status RefuseClass(const std::string& path, const std::vector<std::string>& authors) {
  return absl::InvalidArgumentError(
      absl::StrCat(path, " seems to contain the work of several students (", SomeOf(authors, 3),
                   "), but is not a Canvas, Moodle or Gradescope download. Unpack it so that each "
                   "student has a folder or an archive, and pass the parent folder. If it is one "
                   "student's work, put it into a folder and pass that folder."));
}

}  // namespace

absl::StatusOr<std::string> UnpackDownload(const std::string& path, const std::string& folder,
                                           const std::vector<std::string>& editable,
                                           Remarks* remarks) {
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  if (!fs::status_known(status)) return FileError("read", path, error.value());
  if (!fs::is_regular_file(status)) return path;
  absl::StatusOr<ChildReport> list = ListEntries(path);
  if (list.ok() && !list->is_whole) {
    // To libarchive, a disk that fails looks like a damaged download, or like none.
    RETURN_IF_ERROR(CheckReadable(path));
    list = ListEntries(path);  // the failure may have passed
  }
  if (!list.ok()) return list.status();
  const std::string root = RemoveRoot(&list->texts);
  const std::vector<std::string> entries = FirstParts(list->texts);
  if (StudentsInDownload(entries) == 0) {
    std::vector<std::string> authors = SeveralAuthors(list->texts, editable);
    const bool is_gradescope = root.starts_with("assignment_") && root.ends_with("_export/");
    if (is_gradescope) authors = entries;
    if (authors.empty()) return path;
    return RefuseClass(path, authors);
  }
  const auto damaged = [&] {
    RETURN_IF_ERROR(CheckReadable(path));
    return absl::InvalidArgumentError(
        absl::StrCat(path, " is damaged or incomplete: download it again."));
  };
  if (!list->is_whole || IsCutZip(path)) return damaged();
  // Platforms give all downloads the same name.
  const std::string mark = Sha256Hex(fs::canonical(path, error).string()).substr(0, 8);
  const fs::path to = fs::path(folder) / mark / SafeName(WithoutArchiveSuffix(LastPart(path)));
  if (!error) fs::remove_all(to, error);
  if (error) {
    return absl::UnavailableError(
        absl::StrCat("cannot unpack ", path, " into ", to.string(), ": ", error.message(), "."));
  }
  RETURN_IF_ERROR(MakeFolder("--out", to));
  const auto extract = [&](archive* source, archive_entry* entry) {
    const std::string why = Extract(source, entry, to);
    if (why.empty()) return;
    ReportText(absl::StrCat(Quoted(PathOf(entry)), " could not be unpacked: ", why, "."));
  };
  const auto no_limits = [] {};
  ASSIGN_OR_RETURN(const ChildReport unpacked, ForEachEntry(path, no_limits, extract));
  if (!unpacked.is_whole) return damaged();
  // A file that did not fit on the disk has been emptied, so the disk may have room again.
  const auto blamed = std::ranges::find_if(unpacked.texts, [](const std::string& text) {
    return BlamesTheMachine(text.substr(text.rfind(':')));
  });
  if (blamed != unpacked.texts.end()) {
    return absl::UnavailableError(absl::StrCat(path, " in ", folder, ": ", *blamed));
  }
  remarks->insert(remarks->end(), unpacked.texts.begin(), unpacked.texts.end());
  return to / root;
}

bool IsZippedDownload(const std::string& path) {
  if (!absl::EndsWithIgnoreCase(path, ".zip")) return false;
  absl::StatusOr<ChildReport> list = ListEntries(path);
  if (!list.ok()) return false;
  RemoveRoot(&list->texts);
  return StudentsInDownload(FirstParts(list->texts)) > 1;
}

}  // namespace grading
