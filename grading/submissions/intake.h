// Part of Raftlab, under the MIT License (see LICENSE).
//
// Takes only the solution's files of a submission. The submission's problems become findings.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_INTAKE_H_
#define RAFTLAB_GRADING_SUBMISSIONS_INTAKE_H_

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/submissions/submissions.h"
#include "runner/documents/documents.h"
#include "runner/documents/submit_note.h"
#include "runner/system/sandbox.h"

namespace grading {

// A file that a manifest lists.
struct EditableFile {
  std::string path;      // in the tree: "raft/raft.cc"
  bool required = true;  // no grading without it, unless it is a source whose code has moved
  std::vector<std::string> stages = {};  // that need it; empty means all
  bool is_needed = true;                 // false for a file of a later stage
  std::string skeleton = {};             // with all stages
  std::vector<std::string> given = {};   // the names of the given files in its folder
  bool is_optional = false;              // the skeleton is the default
};

using WantedDocuments = std::vector<WantedDocument>;

struct FoundDocument {
  TakenDocument file;  // its digest also covers the pictures
  ChosenDocument chosen;
  std::vector<std::string> stages;  // of its assignment
};

struct Submission {
  ChosenCommit git;                 // as in Entries (entries.h), if the files are those of a commit
  std::vector<Finding> findings;    // in the order of their detection
  std::vector<TakenFile> files;     // by path
  std::set<std::string> untouched;  // the paths of files that equal their skeleton
  std::set<std::string> added;      // the paths of files that no manifest lists
  std::string digest;               // DigestOf(files)
  std::string code;                 // BareCode() of all files
  bool complete = false;            // all required files were taken
  // By lab: the files outside of its folder that its sources may include.
  std::map<std::string, std::set<std::string>> outside;
  std::vector<Finding> excuses;  // findings that matter only if the files do not build
  SubmitNote note;               // empty unless the files come from `./lab submit`
  std::vector<FoundDocument> documents;
  // The same submission without guesses, if that differs. Its files lie in the subfolder kAsWritten.
  std::shared_ptr<const Submission> as_written;

  const Submission& AsWritten() const { return as_written != nullptr ? *as_written : *this; }
};

inline constexpr char kAsWritten[] = ".as-written";

// The SHA-256 of the output of `sha256sum FILE...`, with the files sorted by path. Empty without
// files.
std::string DigestOf(const std::vector<TakenFile>& files);

// Were all required files of the stage taken? An empty stage stands for all.
bool IsComplete(const std::vector<TakenFile>& files, const std::vector<EditableFile>& editable,
                const std::string& stage = "");

// Reads `from`: a folder, an archive, a git repository (the commit `from.git`) or a bundle. selection.h
// says which files are taken. They are written below `destination`, an empty folder. `ours` has the
// paths of the given files, which no file of the submission replaces.
//
// An error is a fault of the framework (a full disk), an interrupt (Cancelled), or NotFound
// for a commit that the repository lacks.
absl::StatusOr<Submission> TakeSubmission(const SubmissionPath& from,
                                          const std::vector<EditableFile>& editable,
                                          const Sandbox& sandbox, const std::string& destination,
                                          const std::set<std::string>& ours = {},
                                          const WantedDocuments& documents = {});

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_INTAKE_H_
