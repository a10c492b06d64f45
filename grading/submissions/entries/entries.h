// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the files of any submission: a folder, an archive or a git repository. The reader follows
// no symbolic link, runs nothing of the submission, and writes only temporary files. A problem of
// the submission is a finding. An error is a fault of the framework.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRIES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRIES_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/submissions/submissions.h"
#include "runner/system/sandbox.h"

namespace grading {

inline constexpr int64_t kLargestFile = 1 << 20;  // bytes of one source file
// Bytes of a bundle, and of an archive inside an archive.
inline constexpr int64_t kLargestPacked = int64_t{512} << 20;
inline constexpr int kMostInnerArchives = 16;
inline constexpr int kMostEntries = 50'000;  // outside of build folders
inline constexpr size_t kLongestPath = 512;
inline constexpr int kMostContents =
    1200;  // files with their content; more than kMostGatheredFiles
inline constexpr int kDeepestFolder = 32;

// kLargestFile, or more for a PDF or a picture (runner/documents/documents.h).
int64_t LargestContentOf(std::string_view path);

struct Entry {
  enum class Kind { kFile, kSymlink, kHardLink, kOther };
  std::string path;  // as in the submission, with '/' between the parts; any bytes
  Kind kind = Kind::kFile;
  std::string target;  // for links
  int64_t bytes = 0;   // for files
  // For wanted files that are not larger than LargestContentOf() their path.
  std::optional<std::string> content;
  int64_t committed = 0;  // the time of its commit; 0 without git
  std::string archive;    // the path of the inner archive that has it; `path` begins with that
};
BOOST_DESCRIBE_STRUCT(Entry, (), (path, kind, target, bytes, content, committed, archive))

struct Entries {
  std::vector<Entry> entries;           // without folders
  std::set<std::string> build_folders;  // their contents were not read
  std::vector<Finding> findings;
  bool broken = false;  // nothing may be taken; `findings` has the reason
  ChosenCommit git;
};
BOOST_DESCRIBE_STRUCT(Entries, (), (entries, build_folders, findings, broken, git))

// Is the content of the file at this path wanted? In the folder of a build, the answer also decides whether
// a reader lists the file at all, and whether it enters a folder, whose path then ends in '/'.
using Wanted = absl::FunctionRef<bool(std::string_view path)>;

// Marks `entries` as broken and adds the reason as a finding.
void Break(const std::string& kind, const std::string& text, Entries* entries);

// Notes that an archive inside the submission stays closed. `limit` ends the sentence "the limit is ...".
void SkipInnerArchive(const std::string& archive, const std::string& limit, Entries* entries);

inline std::string InnerArchivesLimit() {
  return std::to_string(kMostInnerArchives) + " archives inside a submission";
}

// Adds the entries of the archive at the path `archive`. If it is broken, adds only a warning.
void AddInnerArchive(const std::string& archive, Entries inner, Entries* entries);

// All files below the folder, except those in .git and in build folders (file_names.h).
enum class BuildFolders { kSkip, kRead };
absl::StatusOr<Entries> ReadFolder(const std::string& path, Wanted wanted,
                                   BuildFolders build_folders = BuildFolders::kSkip);

// The same for files that lie beside others: their own names, and their paths.
absl::StatusOr<Entries> ReadLoose(const std::vector<LooseFile>& files, Wanted wanted);

// Reads an archive (archive_reader.h), and the archives in it. The content decides the format, not
// the name. A child process with limits on time and memory reads the archive.
absl::StatusOr<Entries> ReadArchive(const std::string& path, Wanted wanted);

// The tree of a commit in a repository. `path` is its .git folder or a bare repository. Git
// sees a copy without the configuration, hooks, attributes and links to other repositories.
// NotFound if `choice` names a commit that is not in the history.
absl::StatusOr<Entries> ReadGit(const std::string& path, const GitChoice& choice,
                                const Sandbox& sandbox, Wanted wanted);

// The same for a file that `git bundle create` made.
absl::StatusOr<Entries> ReadBundle(const std::string& path, const GitChoice& choice,
                                   const Sandbox& sandbox, Wanted wanted);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRIES_H_
