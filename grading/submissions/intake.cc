// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/intake.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/entries.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/machine_faults.h"
#include "grading/submissions/plain_files.h"
#include "grading/submissions/selection.h"
#include "grading/submissions/source_text.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

namespace fs = std::filesystem;
using Severity = Finding::Severity;

// Reads a submission and selects its editable files. The findings go to `submission`.
class Taker {
 public:
  Taker(const GitChoice& choice, const std::vector<EditableFile>& editable, const Sandbox& sandbox,
        Submission* submission)
      : choice_(choice), editable_(editable), sandbox_(sandbox), submission_(submission) {}

  // A whole tree has too many C++ files to read all. So the first pass finds the listed files, and a
  // second pass also reads the files beside them.
  absl::StatusOr<Selection> Take(const SubmissionPath& from) {
    absl::StatusOr<Selection> selection = TakeOnce(from);
    if (!selection.ok() || unread_.empty()) return selection;
    also_wanted_ = unread_;
    submission_->findings.clear();
    return TakeOnce(from);
  }

 private:
  bool IsWanted(std::string_view path) const {
    if (MayBeEditable(path, editable_)) return true;
    return also_wanted_.contains(LastPart(NormalPath(std::string(path)).value_or("")));
  }

  Selection Choose(const Entries& entries) {
    Selection selection = Select(entries, editable_);
    unread_.insert(selection.unread.begin(), selection.unread.end());
    return selection;
  }

  absl::StatusOr<Selection> TakeOnce(const SubmissionPath& from) {
    const std::string& path = from.path;
    const auto wanted = [this](std::string_view file) { return IsWanted(file); };
    if (!from.loose.empty()) {
      return SelectFromAny(ReadLoose(from.loose, wanted), [&](const Entry& archive) {
        return std::ranges::find(from.loose, archive.path, &LooseFile::name)->path;
      });
    }
    const fs::file_status status = StatusOf(path);
    if (fs::is_symlink(status)) {
      Add(Severity::kError, "symlink", "The submission is a symbolic link and was not followed.");
      return Selection();
    }
    if (!fs::is_directory(status)) {
      return SelectFrom(ReadPacked(path));
    }
    const fs::file_type git = StatusOf(path + "/.git").type();
    if (git == fs::file_type::directory) return TakeWorkingCopy(from, wanted);
    if (git != fs::file_type::not_found) {
      Add(Severity::kWarning, "git",
          "Its .git is not a folder and was not followed; the files were taken from the folder.");
    } else if (IsBare(path)) {
      return SelectFrom(ReadGit(path, choice_, sandbox_, wanted));
    }
    const absl::StatusOr<Entries> folder = ReadFolder(path, wanted);
    if (!folder.ok()) return folder.status();
    return SelectFromAny(
        *folder, [&](const Entry& archive) { return absl::StrCat(path, "/", archive.path); });
  }

  static fs::file_status StatusOf(const fs::path& path) {
    std::error_code error;
    return fs::symlink_status(path, error);
  }
  static bool IsBare(const std::string& path) {
    return fs::is_regular_file(StatusOf(path + "/HEAD")) &&
           fs::is_directory(StatusOf(path + "/objects")) &&
           fs::is_directory(StatusOf(path + "/refs"));
  }

  void Add(Severity severity, const std::string& kind, const std::string& text) {
    submission_->findings.push_back({.severity = severity, .kind = kind, .text = text});
  }
  void Add(const std::vector<Finding>& findings) {
    submission_->findings.insert(submission_->findings.end(), findings.begin(), findings.end());
  }

  absl::StatusOr<Selection> SelectFrom(const absl::StatusOr<Entries>& entries) {
    if (!entries.ok()) return entries.status();
    Add(entries->findings);
    if (entries->broken) return Selection();
    Selection selection = Choose(*entries);
    const auto is_committed = [](const auto& file) { return file.second != 0; };
    if (std::ranges::all_of(selection.committed, is_committed)) submission_->git = entries->git;
    Add(selection.findings);
    return selection;
  }

  absl::StatusOr<Entries> ReadPacked(const std::string& path) {
    const auto wanted = [this](std::string_view file) { return IsWanted(file); };
    const bool is_bundle = absl::EndsWithIgnoreCase(path, ".bundle");
    return is_bundle ? ReadBundle(path, choice_, sandbox_, wanted) : ReadArchive(path, wanted);
  }

  // Also looks into the archives among the entries. `path_of` gives the path of one on the disk.
  absl::StatusOr<Selection> SelectFromAny(const Entries& entries,
                                          absl::FunctionRef<std::string(const Entry&)> path_of) {
    Entries all = entries;
    all.entries.clear();
    int archives = 0;
    for (const Entry& entry : entries.entries) {
      if (entry.kind != Entry::Kind::kFile || !HasArchiveSuffix(entry.path) ||
          ++archives > kMostInnerArchives) {
        all.entries.push_back(entry);
        continue;
      }
      absl::StatusOr<Entries> inner = ReadPacked(path_of(entry));
      if (!inner.ok()) return inner.status();
      AddInnerArchive(entry.path, *std::move(inner), &all);
    }
    return SelectFrom(all);
  }

  // Takes the committed files. If no work was committed, takes the files in the folder.
  absl::StatusOr<Selection> TakeWorkingCopy(const SubmissionPath& from, Wanted wanted) {
    const std::string& path = from.path;
    absl::StatusOr<Entries> committed = ReadGit(path + "/.git", choice_, sandbox_, wanted);
    if (!committed.ok()) return committed.status();
    // Without the repository, nothing would show that the folder's files are late.
    const bool has_time = from.handed_in != 0 || from.number != 0;
    if (!has_time && std::ranges::count(committed->findings, "too-large", &Finding::kind) > 0)
      return SelectFrom(committed);
    // The folder belongs to the last commit of HEAD.
    const Arrival& git = committed->git;
    if (!git.commit.empty() && (git.ref != "HEAD" || git.history.empty()))
      return SelectFrom(committed);
    const absl::StatusOr<Entries> folder = ReadFolder(path, wanted);
    if (!folder.ok()) return folder.status();
    const Selection uncommitted = Choose(*folder);
    Selection selection;
    if (!committed->broken) selection = Choose(*committed);
    if (!selection.has_work() && uncommitted.has_work()) {
      Add(committed->findings);
      Add(Severity::kWarning, "git",
          "Its git repository holds none of the files in its last commit, or only the skeleton; "
          "those in its folder were taken.");
      return SelectFrom(folder);
    }
    Add(committed->findings);
    Add(selection.findings);
    submission_->git = git;
    for (const auto& [file, content] : selection.contents) {
      const auto there = uncommitted.contents.find(file);
      if (there == uncommitted.contents.end() || CodeOf(there->second) == CodeOf(content)) continue;
      submission_->git.doubts.push_back(
          {Severity::kWarning, "uncommitted",
           absl::StrCat(file, " was changed after the last commit; the committed one was taken.")});
    }
    return selection;
  }

  const GitChoice& choice_;
  const std::vector<EditableFile>& editable_;
  const Sandbox& sandbox_;
  Submission* submission_;
  std::set<std::string> unread_;  // names
  std::set<std::string> also_wanted_;
};

}  // namespace

absl::StatusOr<Submission> TakeSubmission(const SubmissionPath& from,
                                          const std::vector<EditableFile>& editable,
                                          const Sandbox& sandbox, const std::string& destination) {
  Submission submission;
  const absl::StatusOr<Selection> selection =
      Taker(from.git, editable, sandbox, &submission).Take(from);
  if (!selection.ok()) return selection.status();
  // Archives and repositories are read with temporary files.
  if (std::ranges::any_of(submission.findings,
                          [](const Finding& it) { return it.severity != Severity::kNote; })) {
    if (absl::Status room = CheckRoom(destination); !room.ok()) return room;
  }
  submission.untouched = selection->untouched;
  submission.added = selection->added;
  for (const auto& [path, content] : selection->contents) {
    if (absl::Status status = WriteNewFile(destination, path, content); !status.ok()) return status;
    submission.code += BareCode(content);
    submission.files.push_back({.path = path,
                                .bytes = static_cast<int64_t>(content.size()),
                                .sha256 = Sha256Hex(content)});
  }
  submission.digest = DigestOf(submission.files);
  submission.complete = IsComplete(submission.files, editable);
  return submission;
}

std::string DigestOf(const std::vector<TakenFile>& files) {
  std::string lines;
  for (const TakenFile& file : files) absl::StrAppend(&lines, file.sha256, "  ", file.path, "\n");
  return lines.empty() ? "" : Sha256Hex(lines);
}

bool IsComplete(const std::vector<TakenFile>& files, const std::vector<EditableFile>& editable,
                const std::string& stage) {
  std::set<std::string> paths;
  for (const TakenFile& file : files) paths.insert(file.path);
  return std::ranges::none_of(editable, [&](const EditableFile& file) {
    const bool is_needed =
        stage.empty() ? file.is_needed : std::ranges::count(file.stages, stage) > 0;
    return is_needed && IsLacking(file, paths, editable);
  });
}

}  // namespace grading
