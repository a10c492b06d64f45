// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/submissions.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/students/owners.h"
#include "grading/submissions/classroom.h"
#include "grading/submissions/downloads.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/entries/unpack.h"
#include "grading/submissions/file_names.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

// These helpers throw a filesystem_error for any error but "no such file". FindSubmissions() catches it.

// Returns the names in their order, without hidden ones.
std::vector<std::string> EntriesOf(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (!name.starts_with('.') && name != "__MACOSX") names.push_back(name);
  }
  if (error) throw fs::filesystem_error("cannot list", folder, error);
  Sort(names);
  return names;
}

bool IsPlainFolder(const fs::path& path) { return fs::is_directory(fs::symlink_status(path)); }

bool IsBareRepository(const fs::path& path) {
  return fs::exists(fs::symlink_status(path / "HEAD")) && IsPlainFolder(path / "objects") &&
         IsPlainFolder(path / "refs");
}

bool IsSubmission(const fs::path& folder, const std::vector<std::string>& editable) {
  if (fs::exists(fs::symlink_status(folder / ".git")) || IsBareRepository(folder)) {
    return true;
  }
  return std::ranges::any_of(EntriesOf(folder), [&](const std::string& entry) {
    if (!IsPlainFolder(folder / entry)) return ResemblesAny(entry, editable);
    return std::ranges::any_of(editable, [&](const std::string& file) {
      return absl::EqualsIgnoreCase(entry, ParentOf(file));
    });
  });
}

// Can the entry be a student's work? A link can: its grade says that it was not followed.
bool MayBeSubmission(const fs::path& path) {
  using namespace std::string_view_literals;
  if (!fs::is_regular_file(fs::symlink_status(path))) return true;
  if (HasArchiveSuffix(path.string())) return true;
  if (path.has_extension()) return false;
  std::string head(262, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file || file.read(head.data(), static_cast<int>(head.size())).bad()) {
    throw fs::filesystem_error("cannot read", path,
                               std::error_code(errno, std::generic_category()));
  }
  return head.starts_with("PK") || head.starts_with("\x1F\x8B") || head.ends_with("ustar"sv);
}

void Add(const fs::path& path, FoundSubmissions* found) {
  const std::string name = path.filename();
  found->submissions.push_back(
      {.name = IsPlainFolder(path) ? name : WithoutArchiveSuffix(name), .path = path});
}

// The students whose work the folder seems to have, if there are several.
std::vector<std::string> AuthorsIn(const fs::path& folder,
                                   const std::vector<std::string>& editable) {
  const auto files = ReadFolder(folder, [](std::string_view) { return false; });
  std::vector<std::string> paths;
  if (!files.ok()) return {};
  for (const Entry& entry : files->entries) paths.push_back(entry.path);
  return SeveralAuthors(paths, editable);
}

// The folder of a class that is `folder` itself, or lies alone in it at any depth. Empty if there
// is none. A platform's download counts if it has `fewest` students.
fs::path ClassIn(fs::path folder, size_t fewest, const std::vector<std::string>& editable) {
  for (int depth = 0; depth < kDeepestFolder && IsPlainFolder(folder); ++depth) {
    std::vector<std::string> entries = EntriesOf(folder);
    if (StudentsInDownload(entries) >= fewest) return folder;
    if (IsSubmission(folder, editable)) break;
    std::erase_if(entries, [&](const std::string& it) { return !MayBeSubmission(folder / it); });
    if (entries.size() != 1) return AuthorsIn(folder, editable).empty() ? fs::path() : folder;
    folder /= entries[0];
  }
  return {};
}

// Adds an entry of a folder of submissions, or says why it is none.
void AddEntry(const fs::path& path, const std::vector<std::string>& editable,
              FoundSubmissions* found) {
  const std::string name = Quoted(path.filename().string());
  if (!MayBeSubmission(path)) {
    found->remarks.push_back(name +
                             " is not graded, because it is neither a folder nor an archive.");
  } else if (!IsPlainFolder(path) && IsZippedDownload(path)) {
    found->remarks.push_back(
        name + " is not graded, because it is the download of a class: pass that file directly.");
  } else if (!ClassIn(path, /*fewest=*/2, editable).empty()) {
    found->remarks.push_back(name +
                             " is not graded, because it seems to contain the work of several "
                             "students: pass that folder directly.");
  } else {
    Add(path, found);
  }
}

// An archive and the folder beside it, such as ada.zip and ada/, are versions by one student.
void JoinVersions(std::vector<SubmissionPath>* submissions) {
  std::set<std::string> names;
  for (SubmissionPath& one : *submissions) {
    if (names.insert(one.name).second) continue;
    one.owners = OwnersOf({{.submission = one.name}});
    one.name = LastPart(one.path);
  }
}

absl::StatusOr<FoundSubmissions> InDownload(const fs::path& folder,
                                            const std::vector<std::string>& entries,
                                            const std::vector<std::string>& editable) {
  ASSIGN_OR_RETURN(Download download, ReadDownload(folder, entries));
  FoundSubmissions& found = download.found;
  for (const std::string& entry : download.others) {
    if (!IsTableName(entry)) {
      AddEntry(folder / entry, editable, &found);
      continue;
    }
    const absl::Status used = ApplyWorksheet(folder / entry, &found.submissions, &found.remarks);
    if (used.ok()) continue;
    if (absl::IsUnavailable(used)) return used;
    found.remarks.push_back(absl::StrCat(Quoted(entry), " is not used: ", used.message()));
  }
  return std::move(found);
}

// A stray file, or the grader's own .git, makes the folder of a class look like a submission.
absl::Status CheckOneAuthor(const fs::path& folder, const std::vector<std::string>& editable) {
  const std::vector<std::string> authors = AuthorsIn(folder, editable);
  if (authors.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      PlainText(folder.string()),
      " has sources or a .git of its own, but also the work of several "
      "students (",
      SomeOf(authors, 3),
      "). Give each student a folder or an archive and pass those, as in submissions/*/. If it is "
      "one student's work, put its archive into a folder and pass that folder."));
}

absl::StatusOr<FoundSubmissions> InFolder(const fs::path& folder,
                                          const std::vector<std::string>& editable) {
  const std::vector<std::string> entries = EntriesOf(folder);
  if (StudentsInDownload(entries) > 0) return InDownload(folder, entries, editable);
  FoundSubmissions found;
  if (IsSubmission(folder, editable)) {
    RETURN_IF_ERROR(CheckOneAuthor(folder, editable));
    Add(folder, &found);
    return found;
  }
  // An unpacked download may have more folders around it.
  const bool has_one = std::ranges::count_if(entries, [&](const std::string& entry) {
                         return MayBeSubmission(folder / entry);
                       }) == 1;
  for (const std::string& entry : entries) {
    if (entry == kClassroomScores) continue;
    if (!has_one || ClassIn(folder / entry, /*fewest=*/1, editable).empty()) {
      AddEntry(folder / entry, editable, &found);
      continue;
    }
    ASSIGN_OR_RETURN(const FoundSubmissions inner, InFolder(folder / entry, editable));
    found.submissions = inner.submissions;
    found.remarks.insert(found.remarks.end(), inner.remarks.begin(), inner.remarks.end());
  }
  JoinVersions(&found.submissions);
  RETURN_IF_ERROR(ReadClassroom(folder, &found));
  MarkNamesakes(&found.submissions);
  return found;
}

// A long name keeps its end, because the platforms put the number of the submission there.
std::string NameOf(const SubmissionPath& submission) {
  const std::string given = Utf8Or(submission.name, "windows-1252");
  const std::string name = SafeName(given);
  const size_t last = given.rfind('_');
  if (submission.owners.empty() || last == given.npos) return name;
  const std::string number = SafeName(given.substr(last));
  return name.ends_with(number) ? name : name + number.substr(0, 20);
}

}  // namespace

bool IsTableName(const std::string& path) {
  return absl::EndsWithIgnoreCase(path, ".csv") || absl::EndsWithIgnoreCase(path, ".tsv");
}

absl::StatusOr<FoundSubmissions> FindSubmissions(const std::string& path,
                                                 const std::vector<std::string>& editable) {
  std::error_code error;
  // A symbolic link stands for its target. "/a/b/." gets the name b.
  const fs::path real = fs::canonical(path, error);
  const bool is_absent =
      error == std::errc::no_such_file_or_directory || error == std::errc::not_a_directory;
  if (error && !is_absent) return FileError("read", path, error.value());
  if (error) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read the submission ", PlainText(path), ": ", error.message(), "."));
  }
  absl::StatusOr<FoundSubmissions> found = FoundSubmissions();
  try {
    if (fs::is_directory(real)) {
      found = InFolder(real, editable);
    } else {
      Add(real, &*found);
    }
  } catch (const fs::filesystem_error& failure) {
    return FileError("read", failure.path1(), failure.code().value());
  }
  if (!found.ok()) return found;
  if (found->submissions.empty()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "there is no submission in the folder ", PlainText(path),
        ": specify a submission or a folder of submissions.", found->remarks.empty() ? "" : " ",
        found->remarks.empty() ? "" : found->remarks[0].text));
  }
  for (SubmissionPath& one : found->submissions) one.name = NameOf(one);
  return found;
}

absl::Status CheckNames(const std::vector<SubmissionPath>& submissions) {
  std::map<std::string, std::string> known;  // by folded name, since some disks ignore case
  for (const SubmissionPath& one : submissions) {
    const auto [other, is_new] = known.emplace(Folded(one.name), one.path);
    if (is_new) continue;
    return absl::InvalidArgumentError(
        absl::StrCat(PlainText(other->second), " and ", PlainText(one.path),
                     " would both be graded as ", one.name, ": rename one of them, or remove it."));
  }
  return absl::OkStatus();
}

}  // namespace grading
