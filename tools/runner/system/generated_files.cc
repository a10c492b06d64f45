// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/generated_files.h"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <map>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

// The digests that each file may have, by its name. A line of a record is "NAME<tab>DIGESTS".
using DigestsByName = std::map<std::string, std::string>;

std::string NameInRecord(const std::string& path) { return std::filesystem::path(path).filename(); }

// It only has to notice an edit, so it need not withstand an attacker.
std::string DigestOfContent(std::string_view text) {
  return absl::StrCat(absl::Hex(std::hash<std::string_view>()(text), absl::kZeroPad16));
}

// Empty if there is nothing to lose: no file, or a folder or device, which no write replaces.
absl::StatusOr<std::string> DigestOfFileAt(const std::string& path) {
  struct stat found = {};
  if (stat(path.c_str(), &found) != 0) {
    if (errno == ENOENT || errno == ENOTDIR) return std::string();
    return OutputError("read", path, errno);
  }
  if (!S_ISREG(found.st_mode) || found.st_size == 0) return std::string();
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
  return DigestOfContent(text);
}

absl::StatusOr<DigestsByName> ReadDigests(const std::string& record) {
  const absl::StatusOr<std::string> text = ReadTextFile(record);
  if (absl::IsNotFound(text.status())) return DigestsByName();
  RETURN_IF_ERROR(text.status());
  DigestsByName digests;
  for (const absl::string_view line : absl::StrSplit(*text, '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> fields = absl::StrSplit(line, '\t');
    digests.insert(fields);
  }
  return digests;
}

absl::Status WriteDigests(const std::string& record, const DigestsByName& digests) {
  std::string text;
  for (const auto& [name, of_file] : digests) absl::StrAppend(&text, name, "\t", of_file, "\n");
  // A student's tree may be read-only, while the working folder is not.
  const absl::Status status = WriteReport(record, text);
  return absl::IsInvalidArgument(status) ? absl::OkStatus() : status;
}

absl::Status KeepUnderFreeName(const std::filesystem::path& path) {
  for (int number = 1;; ++number) {
    const std::string mark = number == 1 ? ".kept" : absl::StrCat(".kept-", number);
    const std::string kept =
        path.parent_path() / (path.stem().string() + mark + path.extension().string());
    ASSIGN_OR_RETURN(const bool is_taken, PathExists(kept));
    if (is_taken) continue;
    if (std::rename(path.c_str(), kept.c_str()) != 0) return OutputError("rename", path, errno);
    std::fprintf(stderr, "lab: %s is not as Raftlab left it, so it is kept as %s.\n",
                 PlainText(path.lexically_normal().string()).c_str(), PlainText(kept).c_str());
    return absl::OkStatus();
  }
}

}  // namespace

std::string RecordBeside(const std::string& path) {
  return FolderOfFile(path) + "/.raftlab-written";
}

absl::Status WriteGenerated(const std::string& path, std::string_view text) {
  RETURN_IF_ERROR(PrepareToReplace(RecordBeside(path), path, text));
  return WriteReport(path, text);
}

absl::Status RemoveGenerated(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string present, DigestOfFileAt(path));
  ASSIGN_OR_RETURN(DigestsByName digests, ReadDigests(RecordBeside(path)));
  if (present.empty() || !absl::StrContains(digests[NameInRecord(path)], present))
    return absl::OkStatus();
  return unlink(path.c_str()) == 0 ? absl::OkStatus() : OutputError("remove", path, errno);
}

absl::Status PrepareToReplace(const std::string& record, const std::string& path,
                              std::string_view text) {
  ASSIGN_OR_RETURN(std::string present, DigestOfFileAt(path));
  ASSIGN_OR_RETURN(DigestsByName digests, ReadDigests(record));
  const std::string next = DigestOfContent(text);
  std::string& known = digests[NameInRecord(path)];
  const bool is_users = !present.empty() && !absl::StrContains(known, present);
  if (is_users && present != next) {
    RETURN_IF_ERROR(KeepUnderFreeName(path));
    present.clear();
  }
  if (absl::StrContains(known, next)) return absl::OkStatus();
  known = absl::StrCat(next, " ", present);
  return WriteDigests(record, digests);
}

absl::Status AdoptFile(const std::string& record, const std::string& path) {
  ASSIGN_OR_RETURN(const std::string present, DigestOfFileAt(path));
  ASSIGN_OR_RETURN(DigestsByName digests, ReadDigests(record));
  digests[NameInRecord(path)] = present;
  return WriteDigests(record, digests);
}

absl::StatusOr<bool> IsRecorded(const std::string& path) {
  ASSIGN_OR_RETURN(const DigestsByName digests, ReadDigests(RecordBeside(path)));
  return digests.contains(NameInRecord(path));
}

}  // namespace runner
