// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/intake.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/found_documents.h"
#include "grading/submissions/plain_files.h"
#include "grading/submissions/selection.h"
#include "grading/submissions/source_text.h"
#include "runner/documents/document_pictures.h"
#include "runner/documents/submit_note.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;
using Severity = Finding::Severity;

// The files of a submission, with and without guesses.
struct Selections {
  Selection guessed;
  Selection as_written;
  std::vector<FoundDocument> documents;
};

// Reads a submission and selects its files. The findings about the entries go to `submission`.
class Taker {
 public:
  Taker(const GitChoice& choice, const std::vector<EditableFile>& editable,
        const std::set<std::string>& ours, const WantedDocuments& documents, const Sandbox& sandbox,
        Submission* submission)
      : choice_(choice),
        editable_(editable),
        ours_(ours),
        documents_(documents),
        sandbox_(sandbox),
        submission_(submission) {}

  // A whole tree has too many files to read all. So the first pass finds the listed files, and each further
  // pass also reads the files beside them, and those that the known files include.
  absl::StatusOr<Selections> Take(const SubmissionPath& from) {
    constexpr int kMostPasses = 24;
    for (int pass = 1;; ++pass) {
      absl::StatusOr<Selections> selections = TakeOnce(from);
      if (!selections.ok() || unread_ == also_wanted_ || pass == kMostPasses) return selections;
      also_wanted_ = unread_;
      submission_->findings.clear();
    }
  }

 private:
  bool IsWanted(std::string_view path) {
    // PDFs and pictures may be large, so a reader gets only a few of them into its memory.
    constexpr int kMostPdfs = 24, kMostReadPictures = 120;
    const auto is_document = [&](const WantedDocument& it) { return MayBeDocument(path, it); };
    const bool is_asked_for = MayBeEditable(path, editable_) || path.ends_with(kSubmitNote) ||
                              std::ranges::any_of(documents_, is_document);
    const bool is_wanted =
        also_wanted_.Has(std::string(path)) || (is_asked_for && BuildFolderOf(path).empty());
    if (is_wanted && IsPictureName(path)) return ++pictures_ <= kMostReadPictures;
    return is_wanted && (!IsPdfName(path) || ++pdfs_ <= kMostPdfs);
  }

  Selections Choose(const Entries& entries) {
    Selections selections = {.documents = FindDocuments(entries, documents_, &unread_.names)};
    std::set<std::string> paths;
    for (const FoundDocument& document : selections.documents) {
      paths.insert(document.chosen.path);
      for (const ChosenPicture& picture : document.chosen.pictures) paths.insert(picture.path);
    }
    selections.guessed = Select(entries, editable_, paths);
    selections.as_written = SelectAsWritten(entries, editable_, ours_, paths);
    unread_.Add(selections.guessed.unread);
    unread_.Add(selections.as_written.unread);
    return selections;
  }

  absl::StatusOr<Selections> TakeOnce(const SubmissionPath& from) {
    const std::string& path = from.path;
    pdfs_ = pictures_ = 0;
    const auto wanted = [this](std::string_view file) { return IsWanted(file); };
    if (!from.loose.empty()) {
      ASSIGN_OR_RETURN(const Entries loose, ReadLoose(from.loose, wanted));
      return SelectFromAny(loose, [&](const Entry& archive) {
        return std::ranges::find(from.loose, archive.path, &LooseFile::name)->path;
      });
    }
    const fs::file_status status = StatusOf(path);
    if (fs::is_symlink(status)) {
      Add(Severity::kError, "symlink", "The submission is a symbolic link and was not followed.");
      return Selections();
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
    ASSIGN_OR_RETURN(const Entries folder, ReadFolder(path, wanted));
    return SelectFromAny(
        folder, [&](const Entry& archive) { return absl::StrCat(path, "/", archive.path); });
  }

  // Throws for any error but "no such file". TakeSubmission() catches it.
  static fs::file_status StatusOf(const fs::path& path) { return fs::symlink_status(path); }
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

  absl::StatusOr<Selections> SelectFrom(const absl::StatusOr<Entries>& entries) {
    if (!entries.ok()) return entries.status();
    Add(entries->findings);
    if (entries->broken) return Selections();
    Selections selections = Choose(*entries);
    const auto is_committed = [](const auto& file) { return file.second != 0; };
    if (std::ranges::all_of(selections.guessed.committed, is_committed))
      submission_->git = entries->git;
    return selections;
  }

  absl::StatusOr<Entries> ReadPacked(const std::string& path) {
    const auto wanted = [this](std::string_view file) { return IsWanted(file); };
    const bool is_bundle = absl::EndsWithIgnoreCase(path, ".bundle");
    return is_bundle ? ReadBundle(path, choice_, sandbox_, wanted) : ReadArchive(path, wanted);
  }

  // Also looks into the archives among the entries. `path_of` gives the path of one on the disk.
  absl::StatusOr<Selections> SelectFromAny(const Entries& entries,
                                           absl::FunctionRef<std::string(const Entry&)> path_of) {
    Entries all = entries;
    all.entries.clear();
    int archives = 0;
    for (const Entry& entry : entries.entries) {
      const bool is_archive = entry.kind == Entry::Kind::kFile && HasArchiveSuffix(entry.path);
      if (!is_archive || ++archives > kMostInnerArchives) {
        if (is_archive) SkipInnerArchive(entry.path, InnerArchivesLimit(), &all);
        all.entries.push_back(entry);
        continue;
      }
      ASSIGN_OR_RETURN(Entries inner, ReadPacked(path_of(entry)));
      AddInnerArchive(entry.path, std::move(inner), &all);
    }
    return SelectFrom(all);
  }

  // Takes the committed files. If no work was committed, takes the files in the folder.
  absl::StatusOr<Selections> TakeWorkingCopy(const SubmissionPath& from, Wanted wanted) {
    const std::string& path = from.path;
    ASSIGN_OR_RETURN(const Entries committed, ReadGit(path + "/.git", choice_, sandbox_, wanted));
    // Without the repository, nothing would show that the folder's files are late.
    const bool has_time = from.handed_in != 0 || from.number != 0;
    if (!has_time && std::ranges::count(committed.findings, "too-large", &Finding::kind) > 0)
      return SelectFrom(committed);
    // The folder belongs to the last commit of HEAD.
    const ChosenCommit& git = committed.git;
    if (!git.commit.empty() && (git.ref != "HEAD" || git.history.empty()))
      return SelectFrom(committed);
    ASSIGN_OR_RETURN(const Entries folder, ReadFolder(path, wanted));
    const Selections uncommitted = Choose(folder);
    Selections selections;
    if (!committed.broken) selections = Choose(committed);
    if (!selections.guessed.has_work() && uncommitted.guessed.has_work()) {
      Add(committed.findings);
      Add(Severity::kWarning, "git",
          "Its git repository holds none of the files in its last commit, or only the skeleton; "
          "those in its folder were taken.");
      return SelectFrom(folder);
    }
    Add(committed.findings);
    submission_->git = git;
    const Texts in_folder = AllTexts(uncommitted);
    for (const auto& [file, content] : AllTexts(selections)) {
      const auto there = in_folder.find(file);
      if (there == in_folder.end() || CodeOf(there->second) == CodeOf(content)) continue;
      submission_->git.doubts.push_back(
          {Severity::kWarning, "uncommitted",
           absl::StrCat(file, " was changed after the last commit; the committed one was taken.")});
    }
    return selections;
  }

  static Texts AllTexts(Selections selections) {
    selections.guessed.contents.merge(selections.as_written.contents);
    return std::move(selections.guessed.contents);
  }

  const GitChoice& choice_;
  const std::vector<EditableFile>& editable_;
  const std::set<std::string>& ours_;
  const WantedDocuments& documents_;
  const Sandbox& sandbox_;
  Submission* submission_;
  WantedFiles unread_;
  WantedFiles also_wanted_;
  int pdfs_ = 0, pictures_ = 0;  // that this pass has asked for
};

// A file may be missing only because a limit has kept the grader from reading it. The limit is then the error.
// `of_entries` counts the findings about the entries, which come first.
void BlameLimit(ptrdiff_t of_entries, std::vector<Finding>* findings) {
  const auto end = findings->begin() + of_entries;
  const auto limit = std::find_if(findings->begin(), end, [](const Finding& it) {
    const bool is_limit = it.kind == "too-many" || it.kind == "too-large";
    return is_limit && it.severity != Severity::kError;
  });
  const auto is_missing = [](const Finding& it) {
    return it.kind == "missing-file" && it.severity == Severity::kError;
  };
  if (limit == end || std::ranges::none_of(*findings, is_missing)) return;
  limit->severity = Severity::kError;
  for (const Finding& finding : *findings) {
    if (!is_missing(finding)) continue;
    for (const std::string& stage : finding.stages) {
      if (std::ranges::count(limit->stages, stage) == 0) limit->stages.push_back(stage);
    }
  }
  std::erase_if(*findings, is_missing);
}

// Writes the selected files below `destination`. `submission` has the findings about the entries.
absl::StatusOr<Submission> WithFiles(Submission submission, const Selection& selection,
                                     const std::vector<EditableFile>& editable,
                                     const std::string& destination) {
  const auto of_entries = static_cast<ptrdiff_t>(submission.findings.size());
  submission.findings.insert(submission.findings.end(), selection.findings.begin(),
                             selection.findings.end());
  BlameLimit(of_entries, &submission.findings);
  submission.untouched = selection.untouched;
  submission.added = selection.added;
  submission.outside = selection.outside;
  submission.excuses = selection.excuses;
  submission.note = selection.note;
  for (const auto& [path, content] : selection.contents) {
    RETURN_IF_ERROR(WriteNewFile(destination, path, content));
    submission.code += BareCode(content);
    submission.files.push_back({.path = path,
                                .bytes = static_cast<int64_t>(content.size()),
                                .sha256 = Sha256Hex(content)});
  }
  submission.digest = DigestOf(submission.files);
  submission.complete = IsComplete(submission.files, editable);
  return submission;
}

}  // namespace

absl::StatusOr<Submission> TakeSubmission(const SubmissionPath& from,
                                          const std::vector<EditableFile>& editable,
                                          const Sandbox& sandbox, const std::string& destination,
                                          const std::set<std::string>& ours,
                                          const WantedDocuments& documents) {
  Submission entries;
  absl::StatusOr<Selections> selections;
  try {
    selections = Taker(from.git, editable, ours, documents, sandbox, &entries).Take(from);
  } catch (const fs::filesystem_error& failure) {
    return FileError("read", failure.path1(), failure.code().value());
  }
  if (!selections.ok()) return selections.status();
  const Selection &guessed = selections->guessed, &as_written = selections->as_written;
  entries.documents = std::move(selections->documents);
  ASSIGN_OR_RETURN(Submission submission, WithFiles(entries, guessed, editable, destination));
  // Archives and repositories are read with temporary files.
  if (std::ranges::any_of(submission.findings,
                          [](const Finding& it) { return it.severity != Severity::kNote; })) {
    RETURN_IF_ERROR(CheckRoom(destination));
  }
  const bool is_same = as_written.contents == guessed.contents && as_written.outside.empty() &&
                       as_written.excuses.empty() && as_written.findings == guessed.findings;
  if (is_same) return submission;
  const std::string folder = absl::StrCat(destination, "/", kAsWritten);
  std::error_code ignored;  // the first file reports a folder that is not there
  fs::create_directory(folder, ignored);
  ASSIGN_OR_RETURN(Submission plain, WithFiles(std::move(entries), as_written, editable, folder));
  submission.as_written = std::make_shared<const Submission>(std::move(plain));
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
