// Part of Raftlab, under the MIT License (see LICENSE).
//
// A repository can make git run programs (hooks, filters, core.fsmonitor) and read other
// repositories (commondir, alternates, symbolic links). Therefore git runs in a sandbox and sees a
// copy with only objects and references. Git only reads objects and checks out no file.

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/git.h"
#include "grading/submissions/git_history.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Replaces the configuration of the repository.
constexpr char kConfig[] = "[core]\n\trepositoryformatversion = 0\n\tbare = true\n";

// Does git need this file, and does the file refer to nothing outside of the repository?
bool IsNeeded(std::string_view path) {
  if (path == "HEAD" || path == "packed-refs" || path == "shallow") return true;
  if (path.starts_with("refs/")) return true;
  return path.starts_with("objects/") && path != "objects/info/alternates" &&
         path != "objects/info/http-alternates";
}

// Copies the needed files of the repository in `path`. Returns false if that breaks `entries`.
absl::StatusOr<bool> CopyRepository(const std::string& path, const std::string& to,
                                    Entries* entries) {
  const auto no_contents = [](std::string_view) { return false; };
  ASSIGN_OR_RETURN(const Entries list, ReadFolder(path, no_contents, BuildFolders::kRead));
  if (list.broken) {
    *entries = list;
    return false;
  }
  int64_t bytes = 0;
  for (const Entry& entry : list.entries) {
    if (!IsNeeded(entry.path)) continue;
    if (entry.kind != Entry::Kind::kFile) {
      Break("damaged", "its git repository has links in place of files", entries);
      return false;
    }
    bytes += entry.bytes;
    if (bytes > kLargestRepository) {
      Break("too-large",
            absl::StrCat("its git repository has more than ", kLargestRepository >> 20, " MiB"),
            entries);
      return false;
    }
    const auto content = ReadFileBelow(path, entry.path, kLargestRepository);
    if (!content.has_value()) return FileError("read", path + "/" + entry.path, errno);
    RETURN_IF_ERROR(WriteNewFile(to, entry.path, *content));
  }
  return true;
}

void GitFailed(const std::string& what, const LimitedRun& run, Entries* entries) {
  Break(
      "damaged",
      absl::StrCat("git cannot ", what, " (it ", run.output_cut ? "says too much" : run.Why(), ")"),
      entries);
}

struct TreeRow {
  Entry entry;
  std::string object;
};

// A row of `git ls-tree -r -l -z`: "100644 blob HASH    1234\tPATH".
std::optional<TreeRow> ParseRow(const std::string& row) {
  const size_t tab = row.find('\t');
  if (tab == std::string::npos) return std::nullopt;
  const std::vector<std::string> fields =
      absl::StrSplit(row.substr(0, tab), ' ', absl::SkipEmpty());
  if (fields.size() != 4) return std::nullopt;
  TreeRow parsed;
  parsed.object = fields[2];
  Entry& entry = parsed.entry;
  entry.path = row.substr(tab + 1);
  if (fields[0] == "120000") {
    entry.kind = Entry::Kind::kSymlink;
  } else if (fields[1] != "blob" || !absl::SimpleAtoi(fields[3], &entry.bytes)) {
    entry.kind = Entry::Kind::kOther;  // a submodule
  }
  return parsed;
}

absl::Status ReadTree(const Git& git, const GitChoice& choice, Wanted wanted, Entries* entries) {
  ASSIGN_OR_RETURN(const ChosenCommit found, FindCommit(git, choice));
  entries->git = found;
  if (found.commit.empty()) {
    const auto any = git.Run({"rev-list", "--all", "-1"}, kLargestList);
    if (any.ok() && any->ok() && any->output.empty()) {
      Break("no-commit", "its git repository has no commit", entries);
      return absl::OkStatus();
    }
  }
  const std::string commit = found.commit.empty() ? "HEAD" : found.commit;
  ASSIGN_OR_RETURN(const auto list,
                   git.Run({"ls-tree", "-r", "-l", "-z", "--full-tree", commit}, kLargestList));
  if (!list.ok() || list.output_cut) {
    GitFailed("list the files of its last commit", list, entries);
    return absl::OkStatus();
  }
  int kept = 0;
  for (const std::string& row :
       std::vector<std::string>(absl::StrSplit(list.output, '\0', absl::SkipEmpty()))) {
    std::optional<TreeRow> parsed = ParseRow(row);
    if (!parsed.has_value()) continue;
    Entry& entry = parsed->entry;
    if (const std::string folder = BuildFolderOf(entry.path); !folder.empty()) {
      entries->build_folders.insert(folder);
      if (!wanted(entry.path)) continue;
    }
    const int64_t most = LargestContentOf(entry.path);
    if (entry.kind == Entry::Kind::kFile && entry.bytes <= most && kept < kMostContents &&
        wanted(entry.path)) {
      ASSIGN_OR_RETURN(const auto blob, git.Run({"cat-file", "blob", parsed->object}, most));
      if (!blob.ok() || blob.output_cut) {
        GitFailed(absl::StrCat("read ", PlainText(entry.path)), blob, entries);
        return absl::OkStatus();
      }
      entry.content = blob.output;
      entry.committed = found.time;
      ++kept;
    }
    entries->entries.push_back(std::move(entry));
  }
  return absl::OkStatus();
}

// The reference in a bundle that the student most likely means, or "" if that is unclear.
std::string ChooseReference(const std::string& heads, const GitChoice& choice) {
  std::vector<std::string> names;
  for (const std::string& line :
       std::vector<std::string>(absl::StrSplit(heads, '\n', absl::SkipEmpty()))) {
    const std::pair<std::string, std::string> fields =
        absl::StrSplit(line, absl::MaxSplits(' ', 1));
    names.push_back(fields.second);
  }
  for (const std::string& name :
       std::vector<std::string>{"HEAD", "refs/heads/main", "refs/heads/master",
                                "refs/heads/" + choice.branch, "refs/tags/" + choice.tag}) {
    if (std::find(names.begin(), names.end(), name) != names.end()) return name;
  }
  return names.size() == 1 && !absl::StartsWith(names[0], "-") ? names[0] : "";
}

// Creates an empty repository that can receive a bundle.
absl::Status MakeRepository(const std::string& path) {
  std::error_code error;
  for (const char* folder : {"", "/objects", "/refs"}) {
    std::filesystem::create_directory(path + folder, error);
    RETURN_IF_ERROR(GiveToSandbox(path + folder));
  }
  RETURN_IF_ERROR(WriteNewFile(path, "config", kConfig));
  return WriteNewFile(path, "HEAD", "ref: refs/heads/submission\n");
}

}  // namespace

absl::StatusOr<Entries> ReadGit(const std::string& path, const GitChoice& choice,
                                const Sandbox& sandbox, Wanted wanted) {
  Entries entries;
  ASSIGN_OR_RETURN(ScratchFolder copy, ScratchFolder::Make());
  ASSIGN_OR_RETURN(const bool copied, CopyRepository(path, copy.path(), &entries));
  if (!copied) return entries;
  for (const char* folder : {"objects", "refs"}) {
    std::error_code ignored;
    const std::string inner = absl::StrCat(copy.path(), "/", folder);
    std::filesystem::create_directory(inner, ignored);
    std::filesystem::permissions(inner, std::filesystem::perms(0755),
                                 ignored);  // for the sandbox's user
  }
  RETURN_IF_ERROR(WriteNewFile(copy.path(), "config", kConfig));
  RETURN_IF_ERROR(ReadTree(Git(sandbox, copy.path()), choice, wanted, &entries));
  return entries;
}

absl::StatusOr<Entries> ReadBundle(const std::string& path, const GitChoice& choice,
                                   const Sandbox& sandbox, Wanted wanted) {
  Entries entries;
  ASSIGN_OR_RETURN(ScratchFolder scratch, ScratchFolder::Make());
  const std::string repository = scratch.path() + "/repository";
  const auto content = ReadRegularFile(AT_FDCWD, path, kLargestPacked);
  const bool is_no_bundle = errno == EINVAL || errno == EFBIG || errno == ELOOP;
  if (!content.has_value() && !is_no_bundle) return FileError("read", path, errno);
  if (!content.has_value()) {
    Break("unreadable", "its bundle cannot be read, or is too large", &entries);
    return entries;
  }
  RETURN_IF_ERROR(MakeRepository(repository));
  RETURN_IF_ERROR(WriteNewFile(scratch.path(), "bundle", *content));

  Git git(sandbox, repository);
  git.Fill(scratch.path() + "/bundle");
  ASSIGN_OR_RETURN(const auto heads, git.Run({"bundle", "list-heads", git.bundle()}, kLargestList));
  if (!heads.ok() || heads.output_cut) {
    GitFailed("read its bundle", heads, &entries);
    return entries;
  }
  const std::string reference = ChooseReference(heads.output, choice);
  if (reference.empty()) {
    Break("damaged", "its bundle has several branches and none of them is HEAD, main or master",
          &entries);
    return entries;
  }
  ASSIGN_OR_RETURN(const auto fetched,
                   git.Run({"fetch", "--quiet", "--no-tags", "--no-write-fetch-head", git.bundle(),
                            absl::StrCat(reference, ":refs/heads/submission"),
                            "refs/heads/*:refs/remotes/origin/*", "refs/tags/*:refs/tags/*"},
                           kLargestList));
  if (!fetched.ok()) {
    GitFailed("unpack its bundle", fetched, &entries);
    return entries;
  }
  RETURN_IF_ERROR(ReadTree(git, choice, wanted, &entries));
  return entries;
}

}  // namespace grading
